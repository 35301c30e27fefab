#pragma once

#include "apps/kv/port/handshake_log.hpp"
#include "apps/kv/port/port_limits.hpp"
#include "apps/kv/port/tls_server.hpp"
#include "transport/stream.hpp"

#include <functional>

namespace kv::port {

enum class http_version : uint8_t { http1, http2 };

/// A connection from its acceptance until its protocol is known: it makes the TLS handshake, and
/// looks at the first bytes without taking them. Only the accepting thread uses it.
class new_connection : public std::enable_shared_from_this<new_connection> {
public:
  using clock = std::chrono::steady_clock;

  /// What the connections of one listener share.
  struct listener {
    const port_limits& limits;
    tls_server* tls; ///< Null for a port without encryption.
    handshake_log& log;
    std::function<void(caucus::transport::stream, http_version)> hand_over;
  };

  new_connection(const listener& origin, caucus::transport::tcp::socket socket);

  void start();
  /// Call this from time to time.
  void check_deadline(clock::time_point now);
  void close();
  /// Whether the connection was closed or handed over.
  [[nodiscard]] bool is_done() const { return !client_.socket.is_open(); }

private:
  void wait(caucus::transport::tcp::socket::wait_type event, void (new_connection::*next)());
  void look_at_socket();
  void shake_hands();
  void look_at_decrypted();
  /// Hands the connection over and returns true, unless more bytes are needed to tell.
  bool choose_protocol(std::string_view first_bytes);
  void report(const std::string& cause);
  /// Reads until the client closes, because closing earlier could take back the TLS alert.
  void linger();

  const listener& listener_;
  caucus::transport::stream client_;
  caucus::transport::tcp::endpoint peer_;
  std::shared_ptr<caucus::tls::channel> tls_;
  clock::time_point deadline_;
  bool has_spoken_ = false;
  bool is_undecided_ = false; ///< Too few bytes have come on a port without encryption.
  bool has_failed_ = false;
};

} // namespace kv::port
