#pragma once

#include "actors/links/inbound.hpp"
#include "actors/node/node_ports.hpp"

namespace caucus {

/// Owns the parts of one node, starts them in order, and stops them (node_stop.cpp).
class node_runtime : public std::enable_shared_from_this<node_runtime> {
public:
  static result<std::shared_ptr<node_runtime>>
  start(caf::actor_system& system, const node_options& options,
        const std::shared_ptr<node_environment>& environment);
  node_runtime(caf::actor_system& system, node_parts parts);
  ~node_runtime();

  /// See `node::stop`.
  void stop();
  result<void> stop(std::chrono::milliseconds limit);
  /// Its stop stands for a crash: no other node takes over before.
  void give_nothing_away() {
    parts_.reports->led.forgo();
    awaits_calls_ = false;
  }
  [[nodiscard]] node_health health() const;

  [[nodiscard]] caf::actor_system& system() const noexcept { return system_; }
  [[nodiscard]] const node_parts& parts() const noexcept { return parts_; }
  [[nodiscard]] const node_view& view() const noexcept { return ports_.view(); }
  [[nodiscard]] local_groups& groups() noexcept { return groups_; }
  [[nodiscard]] node_pages& pages() noexcept { return ports_.pages(); }
  [[nodiscard]] result<cluster::service*> cluster_service() const {
    return require_cluster(cluster_.get());
  }
  [[nodiscard]] const pulse_actor& pulse_handle() const noexcept { return pulse_; }

private:
  result<void> open_all();
  result<void> start_actors();
  void remember_peers(const peer_places& peers);
  void spawn_supervisor(const peer_places& peers);
  void spawn_services();
  result<void> open_execution_files();
  void spawn_cluster();
  /// The death of this actor fails the node.
  template <class Handle>
  void watch(const Handle& who, std::string name);
  /// Gives peers the time to tell this node of its past, before the program can use it.
  void await_former_peers();
  /// The node can't go on: all its groups are out of service, loudly. Any thread.
  void fail(const error& reason);
  void add_link(node_id peer);
  void add_peer(node_id peer);
  /// Its link, which the caller ends; null if there is none.
  peer_link_actor remove_peer(node_id peer);

  /// False if another call has.
  bool begin_stop();
  void stop_groups(const stop_deadline& until);
  void stop_services();
  /// Whether only threads and memory are left.
  [[nodiscard]] bool have_all_ended() const;
  /// Who hasn't ended, for people.
  [[nodiscard]] std::string what_still_runs() const;
  void wait_for_all();
  /// In a thread of its own, which the actor system waits for.
  void end_later();
  /// A failure is logged, and means that states are lost.
  result<void> release_all();

  caf::actor_system& system_;
  const node_parts parts_;
  stored_state stored_{*parts_.node, parts_.reports->news};
  node_threads threads_{system_, parts_.node->environment->is_cooperative};
  inbound inbound_{*parts_.node, *parts_.peers, *parts_.routing, *parts_.storage};
  std::shared_ptr<cluster::service> cluster_; ///< Null without `has_cluster_layer`.
  replica_spawner spawner_{parts_, threads_, stored_};
  local_groups groups_{parts_, threads_, stored_, spawner_};
  node_ports ports_{system_, parts_, groups_, [this] { return health(); }};
  gc_actor collector_;
  pulse_actor pulse_;
  pulse_actor seeker_; ///< Only with `join_at`.
  control_handle control_;
  bool awaits_calls_ = true;
  std::atomic<bool> has_ended_{false}; ///< Nothing is left to wait for.

  mutable std::mutex mutex_; ///< Guards what follows. Lock it before that of `groups_`.
  std::map<node_id, peer_link_actor> links_;
  node_health health_;
  bool is_stopped_ = false;
};

} // namespace caucus
