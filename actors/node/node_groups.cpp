// The second part of node_runtime: groups come.

#include "actors/cluster/service.hpp"
#include "actors/group/group_replica.hpp"
#include "actors/group/machine_host.hpp"
#include "actors/node/node_runtime.hpp"
#include "actors/node/startup/group_founding.hpp"

#include <caf/send.hpp>

#include <algorithm>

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
          .omits_needless_heartbeats = true};
}

/// A group that begins anew writes its descriptor, and then that its vote is forgotten. A crash
/// between the two leaves what a replica has that waits to be added. Neither needs its vote yet.
bool has_only_descriptor(const persistence::recovered_group& x) {
  return x.descriptor.members.voters.empty() && x.last == index_t{}
         && x.hard.voted_for == node_id{};
}

} // namespace

result<node_runtime::new_machine> node_runtime::run_factory(const std::string& name,
                                                            const machine_factory& factory) {
  auto failed = [&](const std::string& why) {
    return error{errc::machine_failed, "group '" + name + "': " + why};
  };
  try {
    if (auto machine = factory())
      return std::make_shared<std::unique_ptr<state_machine>>(std::move(machine));
    return failed("its factory returned no state machine");
  } catch (const std::exception& thrown) {
    return failed(std::string{"its factory threw: "} + thrown.what());
  } catch (...) {
    return failed("its factory threw something that isn't a std::exception");
  }
}

result<std::optional<group_actor>> node_runtime::claim(const std::string& name) {
  std::unique_lock guard{mutex_};
  auto made_by = being_made_.find(name);
  if (made_by != being_made_.end() && made_by->second == std::this_thread::get_id())
    return error{errc::invalid_argument,
                 "group '" + name + "': the factory of its state machine asks for the same group"};
  group_was_made_.wait(guard, [&] { return is_stopped_ || !being_made_.contains(name); });
  if (is_stopped_)
    return error{errc::stopping, "the node is stopped"};
  if (auto found = groups_.find(name); found != groups_.end()) {
    if (is_managed(found->second.generation))
      return error{errc::already_exists,
                   "the cluster has placed a group '" + name + "': use find_group"};
    return std::optional{found->second.handle};
  }
  context_->unready.tell(name, unready_groups::lack::start);
  if (auto* known = recall(name); known && known->damaged && !begins_anew(name, *known->damaged))
    return error{known->damaged->code, "group '" + name
                                         + "' is damaged here: " + known->damaged->what + "; "
                                         + how_to_begin_anew(known->descriptor, name)};
  being_made_.emplace(name, std::this_thread::get_id());
  return std::optional<group_actor>{};
}

void node_runtime::give_up_claim(const std::string& name) {
  std::lock_guard guard{mutex_};
  being_made_.erase(name);
  group_was_made_.notify_all();
}

persistence::recovered_group* node_runtime::recall(const std::string& name) {
  if (const auto known = recovered_.find(name); known != recovered_.end())
    return &recovery_.groups[known->second];
  if (!recovered_.contains("")) // Else the names of some can't be read.
    return nullptr;
  const auto group = describe_new(name).group;
  const auto known = std::find_if(recovery_.groups.begin(), recovery_.groups.end(),
                                  [&](const auto& x) { return x.descriptor.group == group; });
  return known == recovery_.groups.end() ? nullptr : &*known;
}

bool node_runtime::begins_anew(const std::string& name, const error& why) {
  auto& known = *recall(name);
  if (!context_->options.begin_anew.contains(permission_to_begin_anew(known.descriptor, name)))
    return false;
  context_->log().warning("group=" + name + " event=begins_anew reason=\"" + to_string(why)
                          + "\" action=\"add this node to the group if it was removed\"");
  persistence::recovered_group anew;
  anew.descriptor = {known.descriptor.group,
                     std::max<uint64_t>(known.descriptor.generation, 1),
                     name,
                     replica_uid{recovery_.boot.value()},
                     {}};
  anew.hard.voted_for = raft::forgotten_vote;
  known = std::move(anew);
  return true;
}

bool node_runtime::leaves_founding_to_catalog() const {
  const auto& node = *context_;
  return node.gate->speaks() >= feature_level::founding
         && (!node.options.join_at.empty() || node.past->replaces()
             || (node.catalog_facts.mark() != 0 && node.gate->level() >= feature_level::founding));
}

persistence::group_descriptor node_runtime::describe_new(const std::string& name) const {
  uint64_t generation = 1;
  for (auto& gone : recovery_.tombstones)
    if (gone.name == name)
      generation = std::max(generation, gone.generation + 1);
  const auto is_used = [&](const persistence::group_tombstone& x) {
    return x.group == hash_group(name, generation); // The name of some can't be read any more.
  };
  while (std::any_of(recovery_.tombstones.begin(), recovery_.tombstones.end(), is_used))
    ++generation;
  auto members =
    leaves_founding_to_catalog()
      ? membership::configuration{}
      : members_of_new_group(context_->peers->founding(), context_->options, recovery_.groups);
  if (!members.voters.empty())
    warn_of_founders(name, members.voters);
  return {hash_group(name, generation), generation, name, replica_uid{recovery_.boot.value()},
          std::move(members)};
}

/// All nodes must begin a group alike, and the founders are all that they agree on for sure. Where
/// most of those are gone nobody would lead it, and nobody would know why.
void node_runtime::warn_of_founders(const std::string& name,
                                    const std::set<node_id>& founders) const {
  const auto was_changed = [&](const persistence::recovered_group& x) {
    return !x.damaged && !x.latest_members().voters.empty()
           && x.latest_members().voters != founders;
  };
  const auto other = std::find_if(recovery_.groups.begin(), recovery_.groups.end(), was_changed);
  if (other != recovery_.groups.end())
    context_->log().warning("group=" + name + " event=begins_with_founders members="
                            + membership::founded_by(founders).members + " voters_of_"
                            + other->descriptor.name + "="
                            + membership::founded_by(other->latest_members().voters).members
                            + " action=\"a new group begins with the cluster's founders: change "
                              "its members as you changed the other group's\"");
}

result<group_actor> node_runtime::create_group(const std::string& name,
                                               const machine_factory& factory,
                                               bool has_own_thread) {
  if (name.empty() || name.size() > 255)
    return error{errc::invalid_argument, "a group's name has 1 to 255 bytes"};
  if (!factory)
    return error{errc::invalid_argument,
                 "group '" + name + "': no factory for its state machine was given"};
  auto there = claim(name);
  if (!there)
    return there.reason();
  if (*there)
    return **there;
  std::shared_ptr<void> claimed{nullptr, [&](void*) { give_up_claim(name); }};
  // The application's code: it may take long, fail, or use this node, so no lock is held.
  auto machine = run_factory(name, factory);
  if (!machine)
    return machine.reason();
  auto begin = choose_beginning_of(name); // Reads it as a whole.
  if (!begin)
    return begin.reason();
  std::lock_guard guard{mutex_};
  if (is_stopped_)
    return error{errc::stopping, "the node is stopped"};
  auto* known = recall(name);
  // A copy: whatever fails, the next try finds all that is known. It shares the entries.
  auto stored = known ? *known : persistence::recovered_group{.descriptor = describe_new(name)};
  const bool is_new = stored.descriptor.uid.value() == recovery_.boot.value();
  if (!is_new && has_only_descriptor(stored) && context_->gate->heals())
    stored.hard.voted_for = raft::forgotten_vote;
  const bool has_members =
    !stored.descriptor.members.voters.empty() && stored.hard.voted_for != raft::forgotten_vote;
  const bool awaits_catalog = !stored.last && !has_members && leaves_founding_to_catalog();
  const auto opened = add_group({.stored = std::move(stored),
                                 .begin = *std::move(begin),
                                 .machine = *machine,
                                 .machine_home = machine_home(has_own_thread),
                                 .options = context_->options,
                                 .life = recovery_.boot,
                                 .is_new = is_new,
                                 .awaits_catalog = awaits_catalog});
  if (!opened)
    return opened.reason();
  if (cluster_)
    cluster_->note_own_group({name, (*opened)->generation, has_members, known == nullptr});
  if (known) { // The replica has it now.
    known->runs = {};
    known->tail = {};
  }
  return (*opened)->handle;
}

result<node_runtime::open_group*> node_runtime::add_group(group_parts parts) {
  const auto name = parts.stored.descriptor.name;
  if (!health_.healthy)
    return error{errc::stopping, "group '" + name + "' can't be opened because the node is out of "
                                   + "service: " + health_.reason};
  try {
    auto opened = spawn_group(std::move(parts));
    context_->routes.add(opened.group, opened.replica);
    caf::anon_send(context_->supervisor, node_watch_replica{opened.replica, opened.group});
    return &groups_.emplace(name, std::move(opened)).first->second;
  } catch (const std::exception& broken) {
    return error{errc::invariant_violated, "group '" + name + "': " + broken.what()};
  }
}

result<group_actor> node_runtime::find_group(const std::string& name) const {
  std::lock_guard guard{mutex_};
  const auto found = is_stopped_ ? groups_.end() : groups_.find(name); // A stop clears them.
  if (found != groups_.end())
    return found->second.handle;
  if (const auto refused = not_opened_.find(name); refused != not_opened_.end())
    return refused->second;
  return error{errc::no_such_group, "group '" + name + "' isn't open on this node"};
}

result<group_beginning> node_runtime::choose_beginning_of(const std::string& name) {
  auto* known = recall(name);
  if (known == nullptr)
    return group_beginning{};
  std::shared_ptr<persistence::directory> held; // A stop may come meanwhile.
  {
    std::lock_guard guard{mutex_};
    if (is_stopped_)
      return error{errc::stopping, "the node is stopped"};
    held = directory_;
  }
  auto begin = choose_beginning(*known, *context_->store, context_->options.id);
  const auto lost = begin ? begin->lost : begin.reason();
  const auto advice = [&] { return how_to_begin_anew(known->descriptor, name); };
  if (lost.code == errc::wal_corrupt) {
    std::lock_guard guard{mutex_};
    if (begins_anew(name, lost))
      return group_beginning{};
  }
  if (!begin)
    return lost.code == errc::wal_corrupt ? error{lost.code, lost.what + "; " + advice()} : lost;
  for (const auto& damaged : begin->damaged)
    context_->log().warning("group=" + name + " event=snapshot_damaged reason=\""
                            + to_string(damaged) + "\"");
  if (lost.code == errc::none)
    known->snapshots = begin->snapshots;
  else
    context_->log().warning("group=" + name + " event=state_lost action=\"the leader is asked to "
                            + "send the state; if it doesn't arrive: " + advice() + "\"");
  return begin;
}

raft::core_options node_runtime::options_of_core(const node_options& options, group_id group,
                                                 boot_count life, replica_uid replica) const {
  auto made = core_options(*context_, options, group, life, recovery_.directory, replica);
  made.tail_bytes_kept = context_->tail_bytes_kept;
  made.tail_bytes_max = std::min(
    made.tail_bytes_max, tail_bytes_max_of(std::max(context_->board.size() + 1, stored_groups_)));
  return made;
}

node_runtime::open_group node_runtime::spawn_group(group_parts parts) {
  const auto& options = parts.options;
  auto& from_disk = parts.stored;
  auto& begin = parts.begin;
  const auto name = from_disk.descriptor.name;
  const auto generation = from_disk.descriptor.generation;
  const auto metrics =
    is_directory(generation) ? std::make_shared<node_metrics>() : context_->metrics;
  auto room = std::make_shared<admission>(options.waiting_commands_max,
                                          options.uncommitted_bytes_max, context_->uncommitted);
  caf::actor_config handle_config;
  auto handle = caf::make_actor<group_handle, caf::strong_actor_ptr>(
    system_.next_actor_id(), system_.node(), &system_, handle_config,
    group_handle::limits{options.proposal_bytes_max, room, metrics});
  auto* handle_actor = static_cast<group_handle*>(handle->get());

  auto group = from_disk.descriptor.group;
  const auto last_entry = from_disk.last_entry(); // Its term moves into the core's state.
  auto state = core_state(from_disk);
  state.applied = begin.loaded ? begin.loaded->at.last.index : index_t{};
  state.lacks_state = begin.lost.code != errc::none;
  const bool is_successor =
    parts.awaits_catalog || may_be_successor(from_disk, context_->gate->heals());
  state.is_newcomer = !parts.is_founder && (!context_->past->is_first() || is_successor);
  const auto skipped =
    skipped_.contains(group) ? skipped_[group] : decltype(skipped_)::mapped_type{};
  auto spawn_machine = [home = parts.machine_home, system = &system_, all = machines_,
                        machine = parts.machine, name, skipped,
                        metrics](const replica_actor& replica, index_t replay_until) {
    caf::actor_config config{home};
    auto place = all->enter(name);
    auto who = system->spawn_class<machine_host, caf::no_spawn_options>(
      config, home,
      machine_host::setup{name, std::move(*machine), replica, replay_until, skipped, place,
                          metrics});
    who->attach_functor([place] { place->has_left.store(true, std::memory_order_release); });
    return who;
  };
  for (const auto& entry : skipped)
    context_->log().warning(
      "group=" + name + " event=skips_command index=" + std::to_string(entry.index.value())
      + " term=" + std::to_string(entry.term.value()) + " reason=\"skipped by an operator\"");
  const auto core_of_group = options_of_core(options, group, parts.life, from_disk.descriptor.uid);
  const auto time = std::make_shared<group_time>();
  group_replica::setup how{.room = room,
                           .time = time,
                           .outbox = outboxes_.at(context_->worker_of(group)),
                           .handle = handle,
                           .leads_first = parts.leads_first,
                           .is_successor = is_successor,
                           .awaits_catalog = parts.awaits_catalog,
                           .descriptor = persistence::group_identity::of(from_disk.descriptor),
                           .core = raft::core{core_of_group, std::move(state)},
                           .boot = parts.life,
                           .recovered_last = last_entry,
                           .damaged_end = begin.damaged_end,
                           .spawn_machine = std::move(spawn_machine),
                           .metrics = metrics};
  if (parts.is_new)
    how.first_members = std::move(from_disk.descriptor.members);
  if (begin.loaded)
    how.loaded = *std::move(begin.loaded);
  auto* home = consensus_home(context_->worker_of(group));
  caf::actor_config config{home};
  auto replica =
    caf::actor_cast<replica_actor>(system_.spawn_class<group_replica, caf::no_spawn_options>(
      config, home, std::move(how),
      group_replica::beginning{&options, std::move(begin.snapshots), begin.backlog}, context_));
  census_.add(replica);
  handle_actor->attach(replica);
  return {
    group,     caf::actor_cast<group_actor>(handle), std::move(room), time, std::move(replica),
    generation};
}

} // namespace caucus
