#pragma once

#include "actors/admin/http/callback_gate.hpp"
#include "actors/peers/known_peers.hpp"
#include "transport/client_dialler.hpp"

#include <map>
#include <memory>

namespace caucus {

/// The connection over which this node requests pages from one peer. It connects on the first
/// request and closes when it has been idle for a while. Thread-safe.
class peer_page_connection final : public transport::client_listener,
                                   public std::enable_shared_from_this<peer_page_connection> {
public:
  struct setup {
    node_id peer;
    known_peers::peer known{}; ///< Must have at least one address.
    /// Destroying the dialler ends the connection.
    std::weak_ptr<transport::client_dialler> dialler;
    std::shared_ptr<callback_gate> gate;
    tls::identity_files certificate{}; ///< Empty for a connection without TLS.
    bool is_tls_optional = false;
    peer_transport protocol = peer_transport::tcp;
  };

  static constexpr size_t pending_max = 256;
  static constexpr std::chrono::seconds idle_max{30};

  /// A TLS connection also serves as a test that the peer accepts new connections. It is therefore
  /// closed at this interval even if it is used often, unless a request is pending.
  static constexpr std::chrono::seconds encrypted_age_max{2};

  explicit peer_page_connection(setup settings) : setup_{std::move(settings)} {}

  /// Sends a request. Returns false, leaving `done` untouched, if the connection has ended.
  bool get(const std::string& target, std::chrono::milliseconds timeout,
           callback_gate::callback& done);
  void close(const error& failure);
  [[nodiscard]] bool has_ended() const;

  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>& memory) override;
  void on_end(const error& failure) override;

private:
  struct pending_request {
    std::string target;
    callback_gate::callback done;
  };

  void dial(size_t address_index);
  void open(const transport::client_link_ptr& link);
  void send(transport::client_link& link, uint64_t number, const std::string& target);
  void complete(uint64_t number, result<std::string> response);
  void close_when_idle();
  [[nodiscard]] std::string name() const { return "node " + std::to_string(setup_.peer.value()); }

  const setup setup_;
  mutable std::mutex mutex_; ///< Guards what follows.
  transport::client_link_ptr link_;
  std::map<uint64_t, pending_request> pending_; ///< By request number.
  uint64_t last_number_ = 0;
  bool used_since_idle_check_ = false;
  bool has_ended_ = false;
};

} // namespace caucus
