#pragma once

#include "actors/cluster/common/replica_host.hpp"
#include "actors/gateway/actor_finder.hpp"
#include "actors/node/groups/machine_link.hpp"
#include "actors/node/groups/own_group_records.hpp"
#include "actors/node/groups/replica_spawner.hpp"
#include "actors/node/stop_deadline.hpp"
#include "actors/replicated/handles/typed_handle.hpp"
#include "caucus/node.hpp"

#include <condition_variable>
#include <thread>

namespace caucus {

/// The groups and replicated actors that are open on this node, whether the program or the cluster
/// has opened them. Thread-safe.
class local_groups final : public cluster::replica_host {
public:
  local_groups(const node_parts& parts, node_threads& threads, stored_state& stored,
               replica_spawner& spawner);

  /// Call this before the first group opens. `cluster` is null without `has_cluster_layer`.
  void start(cluster::service* cluster);

  // For the program.
  result<group_actor> create_group(const std::string& name, const machine_factory& machine,
                                   bool has_own_thread = false);
  /// A handle of the type whose messages the table has; one that only says why, if it can't be
  /// opened.
  caf::strong_actor_ptr open_replicated(const std::string& name, const handler_table& table);
  /// See `node::snapshot`.
  shared_bytes read_state(const std::string& name, uint32_t version);

  // For the cluster.
  [[nodiscard]] result<group_actor> find_group(const std::string& name) const override;
  result<void> open_replica(persistence::recovered_group& stored, const opening& how) override;
  void close_replica(const std::string& name, std::function<void()> done) override;
  void reconfigure_replica(const std::string& name, const node_options& options) override;
  [[nodiscard]] handles find_replica(const std::string& name, uint64_t generation) const override;
  [[nodiscard]] std::map<std::string, uint64_t> busy_machines() const override {
    return spawner_.machines().at_work();
  }
  [[nodiscard]] uint64_t running_entry(const std::string& group) const override {
    return spawner_.machines().running_entry(group);
  }

  // For clients and HTTP requests.
  /// One of the program's own actors. `not_member`: it is stored or being opened. `node_stopped`:
  /// the node is stopping. `stopping`: it couldn't be opened. `not_found`: there is none.
  [[nodiscard]] result<gateway::own_actor> find_own_actor(const std::string& name) const;
  [[nodiscard]] std::vector<std::string>
  list_own_actors(const std::string& prefix, const std::string& after, size_t limit) const;
  [[nodiscard]] bool is_replicated_actor(const std::string& name) const;

  // Failures.
  /// The node can't go on: no group opens any more.
  void refuse_new_groups(const std::string& reason);
  /// The group's replica has died.
  void fail_group(group_id group, const error& reason);
  /// Tells whoever monitors the replicated actor, if the group has one.
  void end_replicated(group_id group, const error& reason);

  // The steps of a stop, in this order. After the first, nobody else touches the groups.
  void begin_stop();
  /// Waits for the accepted commands, makes snapshots, and ends the replicas.
  void drain(const stop_deadline& until);
  /// Call this after all actors have ended.
  void close_handles();
  void clear() { groups_.clear(); }

private:
  struct open_actor {
    caf::strong_actor_ptr handle; ///< A `typed_handle`.
    runner_actor runner;
    std::shared_ptr<admission> room;
    handler_table table;
  };

  /// The group's handle if it is open. Else the caller alone makes it and then gives up its claim;
  /// whoever else asks for the name meanwhile waits.
  result<std::optional<group_actor>> claim(const std::string& name);
  void give_up_claim(const std::string& name);
  /// Of a group that the log doesn't know: nothing. Warns of damaged snapshots.
  result<group_beginning> choose_beginning_of(const std::string& name);
  /// The application's part of making a group.
  static result<new_machine> run_factory(const std::string& name, const machine_factory& factory);
  /// Holding the lock.
  result<open_group*> add_group(group_parts parts);

  // Replicated actors (local_actors.cpp).
  static uint64_t compare_entries(const node_options& options, const state_operations& state);
  /// `version_key`: under which the program's version is decided; empty for the catalog.
  machine_factory replicated_factory(const std::string& name, const handler_table& table,
                                     const node_options& options, const std::string& version_key);
  /// Holding the lock. A placed group needs no client here: each of its handles has one.
  void add_typed(const std::string& name, const handler_table& table, const node_options& options);
  caf::strong_actor_ptr make_typed_handle(typed_handle::setup how);

  const node_parts& parts_;
  node_threads& threads_;
  stored_state& stored_;
  replica_spawner& spawner_;
  own_group_records records_{*parts_.peers, stored_};
  cluster::service* cluster_ = nullptr;
  std::shared_ptr<const machine_services> machine_services_;
  /// Limits the bytes of requests that wait for room in their groups' own budgets.
  const std::shared_ptr<budget> waiting_;

  mutable std::mutex mutex_; ///< Guards what follows.
  std::map<std::string, open_group> groups_;
  std::map<std::string, open_actor> typed_; ///< Replicated actors.
  std::map<std::string, error> not_opened_; ///< Those that should be, and why they aren't.
  std::map<std::string, std::shared_ptr<machine_link>> machine_links_;
  std::map<std::string, std::thread::id> being_made_; ///< With the thread that makes it.
  std::condition_variable group_was_made_; ///< Signaled when a name leaves `being_made_`.
  uint64_t opened_replicas_ = 0;           ///< Gives each placed replica its own life.
  std::string failure_;                    ///< Of the node; empty while it works.
  bool is_stopped_ = false;
};

} // namespace caucus
