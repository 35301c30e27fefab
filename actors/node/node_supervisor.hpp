#pragma once

#include "actors/node/startup/peer_places.hpp"
#include "actors/peers/peer_context.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/storage/storage_context.hpp"
#include "actors/workers/on_worker.hpp"

#include <functional>
#include <map>

namespace caucus {

/// Watches the node's actors. The death of one that the node can't do without, or of the log, takes
/// all groups of the node out of service, loudly: Raft tolerates a dead node, not a lying one. That
/// of a replica ends its group here. The runtime in turn watches this actor. It also keeps the
/// node's peers to those that the groups' configurations name.
class node_supervisor final : public on_worker<node_actor::base> {
public:
  /// Of the runtime, which outlives this actor; called on this actor's thread.
  struct callbacks {
    std::function<void(const error& reason)> on_failed;
    std::function<void(group_id group, const error& reason)> on_replica_died;
    /// It lives, and refuses everything.
    std::function<void(group_id group, const error& reason)> on_group_failed;
    // Both before the transport hears of it.
    std::function<void(node_id peer)> on_new_peer;
    /// @returns its link, to be ended; null if the node stops.
    std::function<peer_link_actor(node_id peer)> on_gone_peer;
    std::function<void()> on_listened{};
  };

  /// `places`: of the peers that the node knows at its start.
  node_supervisor(caf::actor_config& cfg, spelling::run_queue* home, node_context_ptr node,
                  peer_context_ptr peers, routing_context_ptr routing, storage_context_ptr storage,
                  callbacks runtime, peer_places places);

  node_actor::behavior_type make_behavior() override;
  const char* name() const override { return "node"; }
  void on_exit() override;

private:
  void listen();
  void on_death(const caf::down_msg& down);
  void learn(const node_members& x);
  void lift_ban(node_id peer);
  /// @returns whether it is news.
  bool learn_place(node_id peer, const endpoint& address);
  void warn_of_address(node_id peer, const endpoint& now);
  /// Tells the transport where the peers are.
  void dial();
  void forget_old_places();
  /// Raises or lowers the feature level to what all peers speak.
  void choose_level();
  [[nodiscard]] bool is_needed(node_id peer) const;
  void begin_to_leave();
  void drop(const node_drop_peer& x);

  node_context_ptr node_;
  peer_context_ptr peers_;
  routing_context_ptr routing_;
  storage_context_ptr storage_;
  callbacks runtime_;
  /// Those that are needed, or were until lately: where groups say that they are, the newest first.
  peer_places places_;
  uint16_t chosen_level_ = 0;           ///< On its way to the disk, or in force.
  bool is_looking_ = false;             ///< A message to look for peers nobody needs is under way.
  std::map<node_id, uint64_t> leaving_; ///< Needed by nobody: the ticket that drops it.
  uint64_t last_ticket_ = 0;
  std::map<group_id, node_members> groups_; ///< What each said last.
  std::map<caf::actor_addr, std::string> watched_;
  std::map<caf::actor_addr, group_id> replicas_;
  bool is_stopping_ = false;
  std::set<node_id> met_; ///< While an empty node listens for former peers.
  std::chrono::milliseconds listened_{0};
};

} // namespace caucus
