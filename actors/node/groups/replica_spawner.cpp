#include "actors/node/groups/replica_spawner.hpp"

#include "actors/group/group_dispatcher.hpp"
#include "actors/group/group_handle.hpp"
#include "actors/group/group_replica.hpp"
#include "actors/group/machine_host.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "actors/skips/skip_registry.hpp"
#include "actors/workers/mailboxless_actor.hpp"

namespace caucus {

namespace {

/// A sound disk takes some tenths of a second for a sync while other programs write to it. Short
/// election timeouts must not turn that into a change of leader.
constexpr uint64_t stall_ms_min = 1000;

raft::core_options core_options(const node_context& node, const node_options& from, group_id group,
                                boot_count boot, directory_id directory, replica_uid replica) {
  return {.group = group,
          .self = from.id,
          .boot = boot.value(),
          .directory = directory,
          .replica = replica,
          .election_ticks = static_cast<uint32_t>(from.election_ticks),
          .heartbeat_ticks = static_cast<uint32_t>(from.heartbeat_ticks),
          // Who lost touch with a group that sleeps asks, and disturbs nobody by it.
          .quiesce_ticks = from.pre_vote ? static_cast<uint32_t>(from.quiesce_ticks) : 0,
          .priority = static_cast<uint8_t>(from.priority),
          .pre_vote = from.pre_vote,
          .check_quorum = from.check_quorum,
          .lease = from.lease,
          .tick_ns = static_cast<int64_t>(from.tick_ms) * 1'000'000,
          .clock_drift_max_ns = static_cast<int64_t>(from.clock_drift_max_ms) * 1'000'000,
          .forward_proposals = from.forward_proposals,
          .append_bytes_max = static_cast<uint32_t>(from.append_bytes_max),
          .inflight_messages_max = static_cast<uint32_t>(from.inflight_messages_max),
          .inflight_bytes_max = from.inflight_bytes_max,
          .uncommitted_bytes_max = from.uncommitted_bytes_max,
          .forwarded_bytes_max = from.uncommitted_bytes_max,
          .forwarded_max = static_cast<uint32_t>(from.waiting_commands_max),
          .reads_max = static_cast<uint32_t>(from.waiting_reads_max),
          .proposal_bytes_max = static_cast<uint32_t>(from.proposal_bytes_max),
          .tail_bytes_max = from.tail_bytes_max,
          .apply_bytes_max = from.apply_bytes_max,
          .seed = node.environment->seed,
          .stall_ticks_min = static_cast<uint32_t>(stall_ms_min / from.tick_ms),
          .omits_needless_heartbeats = true,
          .omits_needless_replies = true};
}

} // namespace

void replica_spawner::spawn_dispatchers() {
  // Without threads, the test's scheduler decides what runs when.
  const bool has_threads = !parts_.node->environment->is_cooperative;
  for (size_t i = 0; i < threads_.counts().consensus; ++i) {
    const auto& outbox = outboxes_.emplace_back(std::make_shared<group_outbox>());
    const dispatcher_actor dispatcher = threads_.spawn<group_dispatcher>(
      threads_.consensus_home(i), i, outbox, parts_.node, parts_.routing);
    parts_.routing->dispatchers.emplace_back(dispatcher, has_threads);
    outbox->open(
      {{dispatcher, has_threads}, parts_.storage->wal, {parts_.peers->sender, has_threads}},
      std::chrono::nanoseconds{parts_.node->election_timeout_ns()});
  }
}

raft::core_options replica_spawner::options_of_core(const node_options& options, group_id group,
                                                    boot_count life, replica_uid replica) const {
  auto made = core_options(*parts_.node, options, group, life, stored_.recovery.directory, replica);
  made.tail_bytes_kept = parts_.routing->tail_bytes_kept;
  made.tail_bytes_max =
    std::min(made.tail_bytes_max,
             tail_bytes_max_of(std::max(parts_.reports->board.size() + 1, stored_.group_count)));
  return made;
}

std::shared_ptr<skips::execution_record>
replica_spawner::open_record(const group_parts& from) const {
  // A state that keeps itself may have stored half of a command.
  const auto* machine = dynamic_cast<const traced_machine*>(from.machine->get());
  if (machine == nullptr || machine->is_self_persisting()
      || is_catalog(from.stored.descriptor.generation))
    return nullptr;
  return parts_.storage->skips->open(from.stored.descriptor.group.value(),
                                     from.stored.last_entry().index.value(),
                                     parts_.node->environment->wall_clock_ns());
}

machine_starter
replica_spawner::prepare_machine(const group_parts& from,
                                 const std::shared_ptr<node_metrics>& metrics) const {
  const auto& name = from.stored.descriptor.name;
  const auto group = from.stored.descriptor.group;
  const auto skipped = stored_.skipped.contains(group)
                         ? stored_.skipped.at(group)
                         : persistence::skipped_commands::mapped_type{};
  for (const auto& entry : skipped)
    parts_.node->log().warning(
      "group=" + name + " event=skips_command index=" + std::to_string(entry.index.value())
      + " term=" + std::to_string(entry.term.value()) + " reason=\"skipped by an operator\"");
  execution_monitor::setup monitoring;
  if (!is_catalog(from.stored.descriptor.generation))
    monitoring = {
      .group_id = group.value(),
      .traces = parts_.reports->traces,
      .progress = parts_.storage->progress,
      .log_error = [lines = parts_.node->lines](const std::string& line) { lines->error(line); },
      .record = open_record(from),
      .pause = parts_.node->environment->pause};
  // Frames and the log have room for so much, however low the option is.
  const auto entry_bytes_max = std::max<size_t>(parts_.node->options.proposal_bytes_max, 512);
  return [home = from.machine_home, &system = threads_.system(), all = machines_,
          machine = from.machine, name = name, skipped, metrics, monitoring, entry_bytes_max,
          slot = from.slot](const replica_actor& replica, index_t replay_until) {
    caf::actor_config config{home};
    auto place = all->enter(name);
    auto who = system.spawn_class<machine_host, caf::no_spawn_options>(
      config, home,
      machine_host::setup{name, std::move(*machine), replica, replay_until, skipped, place, metrics,
                          monitoring, entry_bytes_max, [all, name] { return all->hold(name); },
                          slot});
    who->attach_functor([place] { place->has_left.store(true, std::memory_order_release); });
    return who;
  };
}

open_group replica_spawner::spawn(group_parts from) {
  const auto& options = from.options;
  auto& from_disk = from.stored;
  auto& begin = from.begin;
  const auto generation = from_disk.descriptor.generation;
  const auto metrics =
    is_catalog(generation) ? std::make_shared<node_metrics>() : parts_.node->metrics;
  auto room = std::make_shared<admission>(
    options.waiting_commands_max, options.uncommitted_bytes_max, parts_.routing->uncommitted);
  auto handle = make_unscheduled<group_handle>(
    threads_.system(), group_handle::limits{options.proposal_bytes_max, room, metrics});
  auto* handle_actor = static_cast<group_handle*>(handle->get());

  auto group = from_disk.descriptor.group;
  auto* traced = dynamic_cast<traced_machine*>(from.machine->get());
  auto spawn_machine = prepare_machine(from, metrics);
  auto record = open_record(from);
  const auto last_entry = from_disk.last_entry(); // Its term moves into the core's state.
  auto state = core_state(from_disk);
  state.applied = begin.loaded ? begin.loaded->at.last.index : index_t{};
  state.lacks_state = begin.lost.code != errc::none;
  const bool is_successor = from.awaits_catalog || may_be_successor(from_disk);
  state.is_newcomer = !from.is_founder && (!parts_.peers->past->is_first() || is_successor);
  const auto core_of_group = options_of_core(options, group, from.life, from_disk.descriptor.uid);
  const auto time = std::make_shared<group_time>();
  group_replica::setup how{.room = room,
                           .time = time,
                           .outbox = outboxes_.at(parts_.routing->worker_of(group)),
                           .handle = handle,
                           .leads_first = from.leads_first,
                           .is_successor = is_successor,
                           .awaits_catalog = from.awaits_catalog,
                           .is_shard = traced != nullptr && traced->as_shard() != nullptr,
                           .descriptor = persistence::group_identity::of(from_disk.descriptor),
                           .core = raft::core{core_of_group, std::move(state)},
                           .boot = from.life,
                           .recovered_last = last_entry,
                           .damaged_end = begin.damaged_end,
                           .spawn_machine = std::move(spawn_machine),
                           .metrics = metrics,
                           .observer = observer_,
                           .record = std::move(record)};
  if (from.is_new)
    how.first_members = std::move(from_disk.descriptor.members);
  if (begin.loaded)
    how.loaded = *std::move(begin.loaded);
  auto replica = threads_.spawn<group_replica>(
    threads_.consensus_home(parts_.routing->worker_of(group)), std::move(how),
    group_replica::beginning{&options, std::move(begin.snapshots), begin.backlog}, parts_.node,
    parts_.peers, parts_.routing, parts_.reports, parts_.storage);
  handle_actor->attach(replica);
  return {
    group,     caf::actor_cast<group_actor>(handle), std::move(room), time, std::move(replica),
    generation};
}

} // namespace caucus
