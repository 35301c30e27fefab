#pragma once

#include "actors/cluster/common/rpc_messages.hpp"
#include "actors/node/access/access_gate.hpp"
#include "actors/peers/peer_context.hpp"
#include "caucus/http.hpp"

#include <condition_variable>
#include <mutex>

namespace caucus {

/// A process with `--join-at` and an empty directory, until it has an id. It asks the listed nodes
/// for one. If there is no cluster yet, it answers on its port that it is live but not ready, and
/// takes `caucus init`. It writes nothing to its directory.
class waiting_node final : private transport::transport_listener {
public:
  /// Precondition: the node's port is bound.
  waiting_node(caf::actor_system& system, const peer_context& peers, const access_gate& access);

  /// Blocks until this process has an id or is a founder, or can't become either. The node's
  /// transport is used up then, unless the environment is a simulation.
  result<cluster::entry_answer> wait();
  /// Answers an HTTP request that the access gate has admitted. Any thread.
  void serve(const http::exchange_ptr& x);

  /// Tells this process from any other, also at the same address.
  [[nodiscard]] uint64_t process() const noexcept { return self_.process; }

private:
  struct init_request {
    http::exchange_ptr exchange;
    std::string restore;
  };

  result<void> open_port();
  /// Asks each listed node once. Sets `may_wait_`.
  result<cluster::entry_answer> ask_for_id();
  std::optional<init_request> await_init();
  result<cluster::founding_plan> plan_founding(const std::string& restore);
  result<shared_bytes> answer(std::string_view request);
  void take_init(const http::exchange_ptr& x);

  // No peer gets this far, because nobody dials node 0.
  result<void> on_hello(const transport::node_identity& peer) override;
  void on_peer_up(const transport::node_identity& /*peer*/) override {}
  void on_peer_down(node_id /*peer*/, const error& /*reason*/) override {}
  void on_messages(node_id /*from*/, std::vector<transport::routed_message> /*all*/) override {}

  caf::actor_system& system_;
  const node_context& node_;
  const peer_context& peers_;
  const access_gate& access_;
  const cluster::entry_answer self_;
  bool may_wait_ = false; ///< This process is in its own list, or a listed one waits, too.
  bool has_told_refusal_ = false;

  std::mutex mutex_; ///< Guards what follows.
  std::condition_variable init_has_come_;
  std::optional<init_request> init_;
  bool is_initializing_ = false;
  std::string obstacle_; ///< Why the last round brought no id.
};

} // namespace caucus
