#pragma once

#include "actors/group/group_outbox.hpp"
#include "actors/group/machine_roster.hpp"
#include "actors/node/node_parts.hpp"
#include "actors/node/node_threads.hpp"
#include "actors/node/startup/group_beginning.hpp"
#include "actors/node/startup/stored_state.hpp"
#include "actors/reports/group_time.hpp"
#include "actors/skips/execution_record.hpp"
#include "caucus/state_machine.hpp"

namespace caucus {

/// A group's machine on its way to its actor. Shared because closures must be copyable.
using new_machine = std::shared_ptr<std::unique_ptr<state_machine>>;

/// What a replica is made of.
struct group_parts {
  persistence::recovered_group stored;
  group_beginning begin;
  new_machine machine;
  spelling::run_queue* machine_home = nullptr;
  const node_options& options;
  boot_count life; ///< Tells its requests from those of earlier replicas of the group here.
  bool is_new = false;
  bool leads_first = false;
  bool is_founder = false;     ///< It may vote with an empty log.
  bool awaits_catalog = false; ///< It is empty, and votes only if the catalog says so.
  std::shared_ptr<persistence::state_slot> slot{}; ///< Null for a group of the program's own.
};

struct open_group {
  group_id group;
  group_actor handle;
  std::shared_ptr<admission> room;
  std::shared_ptr<const group_time> time;
  replica_actor replica;
  uint64_t generation = 0;
  spelling::run_queue* own_thread = nullptr; ///< Of its machine, if the group can be closed.
  std::optional<error> failure{};            ///< Kept for a typed handle that is added later.
};

/// Spawns the actors of groups: a dispatcher for each worker, and for each group a handle, a
/// replica and a machine.
class replica_spawner {
public:
  replica_spawner(const node_parts& parts, node_threads& threads, const stored_state& stored)
    : parts_{parts}, threads_{threads}, stored_{stored} {}

  /// Call this once the log's writer and the transport's actor run.
  void spawn_dispatchers();
  /// Call this before the first `spawn`.
  void set_observer(replica_observer* observer) noexcept { observer_ = observer; }
  open_group spawn(group_parts from);
  [[nodiscard]] raft::core_options options_of_core(const node_options& options, group_id group,
                                                   boot_count life, replica_uid replica) const;

  [[nodiscard]] const std::vector<std::shared_ptr<group_outbox>>& outboxes() const noexcept {
    return outboxes_;
  }
  [[nodiscard]] const machine_roster& machines() const noexcept { return *machines_; }

private:
  /// Null for a group whose calls can't be skipped.
  [[nodiscard]] std::shared_ptr<skips::execution_record> open_record(const group_parts& from) const;
  /// The replica calls the result when it needs its machine.
  [[nodiscard]] machine_starter prepare_machine(const group_parts& from,
                                                const std::shared_ptr<node_metrics>& metrics) const;

  const node_parts& parts_;
  node_threads& threads_;
  const stored_state& stored_;
  replica_observer* observer_ = nullptr;
  std::vector<std::shared_ptr<group_outbox>> outboxes_; ///< One for each dispatcher.
  std::shared_ptr<machine_roster> machines_ = std::make_shared<machine_roster>();
};

} // namespace caucus
