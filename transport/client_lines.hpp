#pragma once

#include "transport/connection.hpp"
#include "transport/visitors.hpp"

#include <functional>
#include <map>
#include <optional>

namespace caucus::transport {

/// The connections between nodes and programs without a node, on either side. Lives on one I/O
/// thread. Its links may be used on any thread, also after it has ended.
class client_lines final : private connection_owner {
public:
  using callback = std::function<void(result<client_link_ptr>)>;

  /// If `own` is null, a node accepts clients without certificates.
  client_lines(std::shared_ptr<asio::io_context> io, uint32_t frame_bytes_max,
               tls::credentials_ptr own = {});

  /// For a node: sets its identity, the handler for new clients, and the one for refusals.
  void serve(const node_identity& self,
             std::function<client_listener_ptr(client_link_ptr)> on_client,
             std::function<void(const error&)> on_refused = {});
  /// Takes over a connection whose first frame is a client's hello.
  void accept(stream x);
  /// For a program: sends the hello, and waits for the answer until the timeout. `done` is called
  /// once.
  void greet(stream x, std::chrono::milliseconds timeout, client_listener_ptr listener,
             callback done);
  void stop(const error& why);

private:
  class line_end;
  struct line {
    client_listener_ptr listener; ///< Null before there is one, and after it was told of the end.
    callback done;                ///< Until the node has answered our hello.
    /// The connection is closed at this time, unless it is established.
    steady_clock::time_point deadline;
    uint64_t written = 0; ///< Until `moved_at`.
    steady_clock::time_point moved_at = steady_clock::now();
  };

  void on_frame(const connection_ptr& from, const frame_header& header,
                std::span<const std::byte> body,
                const std::shared_ptr<const void>& memory) override;
  void on_agreed(const connection_ptr&) override {}
  void on_room(const connection_ptr&) override {}
  void on_closed(const connection_ptr& which, const error& reason) override;

  void on_hello(const connection_ptr& from, std::span<const std::byte> body);
  void tell_of_plain(const endpoint& who);
  void on_reply(const connection_ptr& from, std::span<const std::byte> body);
  /// Sends the reason, and waits for the other side to close the connection.
  void refuse(const connection_ptr& whom, const error& why);
  connection_ptr add(stream over, connection::direction who, line x);
  static void tell_end(line& x, const error& why);
  [[nodiscard]] connection::purpose purpose() const;
  void sweep_later();
  void look_after(const connection_ptr& link, line& x, steady_clock::time_point now);

  const std::shared_ptr<asio::io_context> io_;
  const uint32_t frame_bytes_max_;
  const tls::credentials_ptr own_;
  asio::steady_timer sweep_timer_;
  node_identity self_;
  std::function<client_listener_ptr(client_link_ptr)> on_client_;
  std::function<void(const error&)> on_refused_;
  std::optional<steady_clock::time_point> told_of_plain_;
  std::map<connection_ptr, line> lines_;
  bool is_stopped_ = false;
};

} // namespace caucus::transport
