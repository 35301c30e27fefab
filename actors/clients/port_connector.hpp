#pragma once

#include "actors/messages/reply_address.hpp"
#include "actors/workers/mailboxless_actor.hpp"
#include "base/endpoint.hpp"
#include "transport/client_dialler.hpp"

#include <chrono>
#include <optional>

namespace caucus {

/// Connects a program without a node to replicas of one actor, by the port that nodes have for each
/// other. Answers `connect_to` as a `node_connector` does; the connection ends with whom it has
/// found. Thread-safe.
class port_connector final : public mailboxless_actor {
public:
  struct setup {
    std::string group; ///< The actor's name.
    std::shared_ptr<transport::client_dialler> dialler;
    std::chrono::milliseconds patience{}; ///< For each address of a host, and for its answer.
    tls::credentials_ptr own{};           ///< Null: connections are plain.
    peer_transport by = peer_transport::tcp;
  };

  port_connector(caf::actor_config& config, setup how)
    : mailboxless_actor{config}, how_{std::move(how)} {}

  const char* name() const override { return "port_connector"; }

private:
  /// The actor system waits for it: it answers on a thread that the system doesn't know.
  struct attempt {
    explicit attempt(caf::actor_system& system);
    ~attempt();
    attempt(const attempt&) = delete;
    attempt& operator=(const attempt&) = delete;

    caf::strong_actor_ptr found;
    std::optional<reply_address> reply;

  private:
    caf::actor_system* system_;
  };

  void handle(caf::mailbox_element_ptr asked, spelling::run_queue* host) override;
  void connect(caf::mailbox_element& asked, const endpoint& where);

  const setup how_;
};

} // namespace caucus
