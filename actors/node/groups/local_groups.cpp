#include "actors/node/groups/local_groups.hpp"

#include "actors/cluster/service.hpp"
#include "actors/group/group_handle.hpp"
#include "actors/modules/common/machine_services.hpp"
#include "actors/node/groups/final_snapshots.hpp"
#include "actors/node/startup/saved_beginning.hpp"

#include "actors/node/startup/group_founding.hpp"
#include "actors/shards/shard_names.hpp"
#include "raft/newcomer.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace caucus {

namespace {

record_resources resources_for_records(const node_parts& parts) {
  const std::weak_ptr storage{parts.storage};
  return {.may_have_room =
            [storage] {
              const auto known = storage.lock();
              return known && known->room.record_bytes_needed() == 0;
            },
          .on_no_room =
            [storage](uint64_t bytes, bool is_memory_full) {
              if (const auto known = storage.lock())
                known->room.note_no_room_for_records(bytes, is_memory_full);
            },
          .is_stopping = [node = parts.node] { return node->is_stopping.load(); }};
}

/// Logs what is damaged, and leaves the usable snapshots in `stored`. `advice` is for a lost state.
void accept_beginning(persistence::recovered_group& stored, const group_beginning& begin,
                      logger& lines, const std::string& advice = {}) {
  const auto group = "group=" + stored.descriptor.name;
  for (const auto& damaged : begin.damaged)
    lines.warning(group + " event=snapshot_damaged reason=\"" + to_string(damaged) + "\"");
  if (begin.lost.code == errc::none)
    stored.snapshots = begin.snapshots;
  else
    lines.warning(group + " event=state_lost action=\"the leader is asked to send the state"
                  + advice + "\"");
}

/// A group that begins anew writes its descriptor, and then that its vote is forgotten. A crash
/// between the two leaves what a replica has that waits to be added. Neither needs its vote yet.
bool has_only_descriptor(const persistence::recovered_group& x) {
  return x.descriptor.members.voters.empty() && x.last == index_t{}
         && x.hard.voted_for == node_id{};
}

} // namespace

local_groups::local_groups(const node_parts& parts, node_threads& threads, stored_state& stored,
                           replica_spawner& spawner)
  : parts_{parts},
    threads_{threads},
    stored_{stored},
    spawner_{spawner},
    waiting_{std::make_shared<budget>(parts.node->options.node_uncommitted_bytes_max)} {}

void local_groups::start(cluster::service* cluster) {
  cluster_ = cluster;
  machine_services_ = std::make_shared<const machine_services>(machine_services{
    std::make_shared<record_space>(stored_.states->tables,
                                   parts_.node->options.actor_memory_bytes / 2,
                                   resources_for_records(parts_)),
    parts_.reports->actors, cluster != nullptr ? cluster->line_to_relay() : nullptr,
    parts_.node->environment->probe, cluster != nullptr ? cluster->line_to_call_runner() : nullptr,
    [peers = std::weak_ptr{parts_.peers}] {
      const auto known = peers.lock();
      return known ? known->gate->level() : uint16_t{0};
    },
    parts_.storage->crashes, parts_.node->environment->is_cooperative});
}

result<new_machine> local_groups::run_factory(const std::string& name,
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

result<std::optional<group_actor>> local_groups::claim(const std::string& name) {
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
  parts_.reports->unready.tell(name, unready_groups::lack::start);
  if (auto* known = records_.recall(name);
      known && known->damaged && !records_.begins_anew(name, *known->damaged))
    return error{known->damaged->code,
                 "group '" + name + "' is damaged here: " + known->damaged->what + "; "
                   + how_to_begin_anew(*known, name, parts_.node->options.id)};
  being_made_.emplace(name, std::this_thread::get_id());
  return std::optional<group_actor>{};
}

void local_groups::give_up_claim(const std::string& name) {
  std::lock_guard guard{mutex_};
  being_made_.erase(name);
  group_was_made_.notify_all();
}

result<group_actor> local_groups::create_group(const std::string& name,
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
  auto* known = records_.recall(name);
  // A copy: whatever fails, the next try finds all that is known. It shares the entries.
  auto stored =
    known ? *known : persistence::recovered_group{.descriptor = records_.describe_new(name)};
  const bool is_new = stored.descriptor.uid.value() == stored_.recovery.boot.value();
  if (!is_new && has_only_descriptor(stored))
    stored.hard.voted_for = raft::forgotten_vote;
  const bool has_members =
    !stored.descriptor.members.voters.empty() && stored.hard.voted_for != raft::forgotten_vote;
  const bool awaits_catalog = !stored.last && !has_members && records_.leaves_founding_to_catalog();
  const auto opened = add_group({.stored = std::move(stored),
                                 .begin = *std::move(begin),
                                 .machine = *machine,
                                 .machine_home = threads_.machine_home(has_own_thread),
                                 .options = parts_.node->options,
                                 .life = stored_.recovery.boot,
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

result<open_group*> local_groups::add_group(group_parts parts) {
  const auto name = parts.stored.descriptor.name;
  if (!failure_.empty())
    return error{errc::stopping, "group '" + name + "' can't be opened because the node is out of "
                                   + "service: " + failure_};
  try {
    const auto news_count = parts_.routing->routes.news_count();
    auto opened = spawner_.spawn(std::move(parts));
    parts_.routing->routes.add(opened.group, opened.replica, news_count);
    caf::anon_send(parts_.node->supervisor, node_watch_replica{opened.replica, opened.group});
    return &groups_.emplace(name, std::move(opened)).first->second;
  } catch (const std::exception& broken) {
    return error{errc::invariant_violated, "group '" + name + "': " + broken.what()};
  }
}

result<group_actor> local_groups::find_group(const std::string& name) const {
  std::lock_guard guard{mutex_};
  const auto found = is_stopped_ ? groups_.end() : groups_.find(name); // A stop clears them.
  if (found != groups_.end())
    return found->second.handle;
  if (const auto refused = not_opened_.find(name); refused != not_opened_.end())
    return refused->second;
  return error{errc::no_such_group, "group '" + name + "' isn't open on this node"};
}

result<group_beginning> local_groups::choose_beginning_of(const std::string& name) {
  auto* known = records_.recall(name);
  if (known == nullptr)
    return group_beginning{};
  std::shared_ptr<persistence::directory> held; // A stop may come meanwhile.
  {
    std::lock_guard guard{mutex_};
    if (is_stopped_)
      return error{errc::stopping, "the node is stopped"};
    held = stored_.directory;
  }
  auto begin = choose_beginning(*known, *parts_.storage->store, parts_.node->options.id);
  const auto lost = begin ? begin->lost : begin.reason();
  const auto advice = [&] { return how_to_begin_anew(*known, name, parts_.node->options.id); };
  if (lost.code == errc::wal_corrupt) {
    std::lock_guard guard{mutex_};
    if (records_.begins_anew(name, lost))
      return group_beginning{};
  }
  if (!begin)
    return lost.code == errc::wal_corrupt ? error{lost.code, lost.what + "; " + advice()} : lost;
  accept_beginning(*known, *begin, parts_.node->log(),
                   lost.code == errc::none ? "" : "; if it doesn't arrive: " + advice());
  return begin;
}

result<void> local_groups::open_replica(persistence::recovered_group& stored, const opening& how) {
  const auto& name = stored.descriptor.name;
  const auto key = is_placed(stored.descriptor.generation) ? kind_of(name) : "";
  auto machine = run_factory(name, replicated_factory(name, how.table, how.options, key));
  if (!machine)
    return machine.reason();
  auto& states = *parts_.storage->states;
  const auto slot = states.claim(stored.descriptor.group);
  auto begin = how.is_new ? group_beginning{}
                          : choose_saved_beginning(stored, *parts_.storage->store,
                                                   parts_.node->options.id, states, *slot);
  if (!begin)
    return begin.reason();
  accept_beginning(stored, *begin, parts_.node->log());
  const std::lock_guard guard{mutex_};
  if (is_stopped_)
    return error{errc::stopping, "the node is stopped"};
  if (groups_.contains(name) || being_made_.contains(name) || records_.contains(name))
    return error{errc::already_exists, "this node's program has a group of its own with this name"};
  constexpr uint64_t lives_max = uint64_t{1} << 24; // As many as the numbers of reads tell apart.
  const boot_count life{
    (rng::mix(stored_.recovery.boot.value() ^ stored_.recovery.directory.value())
     + ++opened_replicas_)
    % lives_max};
  auto* home = threads_.machine_home(how.table.has_own_thread);
  const auto opened = add_group({stored, *std::move(begin), *machine, home, how.options, life,
                                 how.is_new, how.leads_first, how.is_founder, false, slot});
  if (!opened)
    return opened.reason();
  (*opened)->own_thread = how.table.has_own_thread ? home : nullptr;
  add_typed(name, how.table, how.options);
  return {};
}

void local_groups::close_replica(const std::string& name, std::function<void()> done) {
  std::unique_lock guard{mutex_};
  if (is_stopped_)
    return;
  const auto group = std::move(groups_.extract(name).mapped());
  const auto typed = std::move(typed_.extract(name).mapped());
  machine_links_.erase(name);
  if (group.own_thread != nullptr)
    threads_.give_back(group.own_thread);
  parts_.routing->routes.remove(group.group);
  guard.unlock();
  static_cast<typed_handle*>(typed.handle->get())
    ->cleanup(caf::exit_reason::user_shutdown, nullptr);
  caf::anon_send_exit(typed.runner, caf::exit_reason::user_shutdown);
  static_cast<group_handle*>(caf::actor_cast<caf::abstract_actor*>(group.handle))
    ->cleanup(caf::exit_reason::user_shutdown, nullptr);
  group.replica->attach_functor([room = group.room, done = std::move(done)] {
    room->abandon();
    done();
  });
  caf::anon_send(group.replica,
                 group_fault{{errc::node_stopped, "the group was closed on this node"}});
}

void local_groups::reconfigure_replica(const std::string& name, const node_options& options) {
  const std::lock_guard guard{mutex_};
  const auto group = is_stopped_ ? groups_.end() : groups_.find(name);
  if (group == groups_.end())
    return;
  machine_links_.at(name)->compare_entries = compare_entries(options, typed_.at(name).table.state);
  caf::anon_send(
    group->second.replica,
    group_reconfigured{std::make_shared<const node_options>(options),
                       spawner_.options_of_core(options, group->second.group, {}, {})});
}

cluster::replica_host::handles local_groups::find_replica(const std::string& name,
                                                          uint64_t generation) const {
  const std::lock_guard guard{mutex_};
  const auto group = is_stopped_ ? groups_.end() : groups_.find(name);
  if (group == groups_.end() || group->second.generation != generation)
    return {};
  const auto typed = typed_.find(name);
  return {caf::actor_cast<caf::strong_actor_ptr>(group->second.handle),
          typed == typed_.end() ? nullptr : typed->second.handle};
}

void local_groups::refuse_new_groups(const std::string& reason) {
  const std::lock_guard guard{mutex_};
  failure_ = reason;
}

void local_groups::fail_group(group_id group, const error& reason) {
  end_replicated(group, reason);
  std::lock_guard guard{mutex_};
  if (is_stopped_)
    return;
  parts_.routing->routes.remove(group);
  for (auto& [name, one] : groups_) {
    if (one.group != group)
      continue;
    parts_.reports->unready.tell(name, unready_groups::lack::service);
    parts_.reports->replicas.set_fault(name, replica_fault::of(reason), one.generation);
    parts_.node->log().error("group=" + name + " event=quarantined reason=\"" + to_string(reason)
                             + "\"");
    auto* handle = caf::actor_cast<caf::abstract_actor*>(one.handle);
    static_cast<group_handle*>(handle)->quarantine({.group = name,
                                                    .node = parts_.node->options.id.value(),
                                                    .role = "quarantined",
                                                    .fault = to_string(reason)});
  }
}

void local_groups::begin_stop() {
  const std::lock_guard guard{mutex_};
  is_stopped_ = true;
  group_was_made_.notify_all();
}

void local_groups::drain(const stop_deadline& until) {
  auto& environment = *parts_.node->environment;
  for (auto& [name, opened] : typed_)
    opened.room->close();
  const auto close_groups = [this] {
    for (auto& [name, group] : groups_)
      group.room->close();
  };
  // Nobody waits for what the node has told the directory: it may have no majority any more.
  const auto is_idle = [](auto& x) {
    return x.second.room->commands() == 0 || x.first == directory_name;
  };
  environment.wait_until(
    [&] { // What replicated actors have accepted their clients still have to ask the groups for.
      if (!std::all_of(typed_.begin(), typed_.end(), is_idle))
        return false;
      close_groups();
      return std::all_of(groups_.begin(), groups_.end(), is_idle);
    },
    until.share(std::chrono::milliseconds{parts_.node->options.drain_timeout_ms}));
  close_groups();
  for (auto& [name, opened] : typed_) { // Ends the clients, too: nobody else knows them.
    auto* handle = static_cast<typed_handle*>(opened.handle->get());
    handle->cleanup(caf::exit_reason::user_shutdown, nullptr);
    caf::anon_send_exit(opened.runner, caf::exit_reason::user_shutdown);
  }
  typed_.clear();
  const bool is_orderly = parts_.reports->led.has_begun(); // A simulated crash stops a node, too.
  if (is_orderly && parts_.storage->room.is_there())
    make_final_snapshots(*parts_.node, parts_.routing->routes, *parts_.reports, until);
  for (auto& [name, group] : groups_)
    caf::anon_send(group.replica, group_fault{{errc::node_stopped, "the node is stopping"}});
}

void local_groups::close_handles() {
  for (auto& [name, group] : groups_) {
    auto* handle = static_cast<group_handle*>(caf::actor_cast<caf::abstract_actor*>(group.handle));
    handle->close();
    handle->cleanup(caf::exit_reason::user_shutdown, nullptr);
  }
}

} // namespace caucus
