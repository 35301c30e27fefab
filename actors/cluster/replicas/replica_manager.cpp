#include "actors/cluster/replicas/replica_manager.hpp"

#include "actors/cluster/monitoring/own_health.hpp"
#include "raft/newcomer.hpp"

namespace caucus::cluster {

replica_manager::behavior_type replica_manager::make_behavior() {
  return {[this](const catalog_changed& x) {
            if (x.is_everything)
              mark_all_due();
            due_.insert(x.groups.begin(), x.groups.end());
            work();
          },
          [this](cluster_tick) {
            due_.merge(watched_);
            work();
          },
          [this](const replica_elected& x) {
            due_.insert(x.name);
            work();
          },
          [this](const replica_failed& x) {
            watched_.insert(x.name);
            if (x.is_cause_removed)
              granted_retries_.insert(x.name);
          },
          [this](replica_stored& x) {
            on_stored(x);
            work();
          },
          [this](const wake_up&) {
            will_work_ = false;
            work();
          },
          [this](const kind_offered& x) {
            offered_.emplace(x.kind, x.table);
            mark_all_due();
            work();
          },
          [this](replicas_recovered& x) {
            deleted_ = std::move(x.deleted);
            for (auto& stored : x.stored)
              remember(std::move(stored));
          },
          [this](const replica_import& x) {
            imports_.insert_or_assign(x.name, x);
            due_.insert(x.name);
            work();
          }};
}

void replica_manager::remember(persistence::recovered_group stored) {
  const auto described = stored.descriptor;
  if (described.name.empty()) {
    nameless_.emplace(described.group, std::move(stored));
    return;
  }
  auto& here = replicas_[described.name];
  const auto recovered_at = here.recovered_at;
  here = {{.generation = described.generation,
           .since = described.uid.value(),
           .recovered_at = recovered_at}};
  if (here.since == 0)
    return context_.reports.replicas.erase(described.name);
  report_stored_replica(context_.reports, stored);
  const bool is_voter = !stored.damaged && stored.hard.voted_for != raft::forgotten_vote
                        && stored.latest_members().is_voter(context_.node.options.id);
  here.is_complete = is_voter && stored.last;
  here.is_newcomer = !stored.last || stored.hard.voted_for == raft::forgotten_vote;
  here.began_as_founder = is_voter && !stored.last;
  here.stored = std::make_unique<persistence::recovered_group>(std::move(stored));
}

void replica_manager::mark_all_due() {
  for (const auto& here : replicas_)
    due_.insert(here.first);
  context_.copy->for_each([this](const std::string& group_name, const group_record& group) {
    if (is_placed(group.generation) && group.on(context_.self()) != nullptr)
      due_.insert(group_name);
  });
}

void replica_manager::work() {
  constexpr int at_a_time = 128; // Opening blocks, and the other actors share this thread.
  if (!context_.copy->status()->is_loaded)
    return;
  const auto facts = context_.facts();
  for (int i = 0; i < at_a_time && !due_.empty(); ++i)
    reconcile(due_.extract(due_.begin()).value(), facts);
  if (!due_.empty() && !std::exchange(will_work_, true))
    send(this, wake_up{});
  send_reports();
}

void replica_manager::reconcile(const std::string& group_name, const node_facts& facts) {
  const auto find_here = [&] {
    const auto found = replicas_.find(group_name);
    return found == replicas_.end() ? nullptr : &found->second;
  };
  auto group = context_.copy->find(group_name);
  if (group && !is_placed(group->generation))
    group = nullptr;
  auto* here = find_here();
  if (here != nullptr && here->is_busy)
    return;
  const bool is_retry = take_retry(group_name);
  if (here != nullptr) {
    observe(*here, group_name, group.get(), facts);
    here->is_due_for_retry = is_retry;
  }
  const auto action = next_action(here, group.get(), *context_.copy->all(), facts);
  const bool is_paused = retries_.contains(group_name) && retries_.at(group_name).due_ns != 0;
  if (action != replica_action::open || !is_paused)
    act(action, group_name, group.get());
  import(group_name, group.get());
  here = find_here();
  if (here != nullptr && here->is_busy)
    return;
  if (here != nullptr && here->is_open && group && group->generation == here->generation)
    apply_settings(*here, group_name, *group);
  if (group)
    report(group_name, here, *group, facts);
  if (!group || group->state != group_state::deleting)
    dropped_as_voter_.erase(group_name);
  if (here != nullptr && here->is_open && !here->is_complete)
    watched_.insert(group_name);
  if (here != nullptr && here->stored && group && !group->runs())
    context_.reports.unready.tell(group_name, unready_groups::lack::nothing);
}

void replica_manager::observe(replica& here, const std::string& group_name,
                              const group_record* group, const node_facts& facts) {
  const auto* at =
    group != nullptr && group->generation == here.generation ? group->on(facts.self) : nullptr;
  if (here.began_as_founder
      && (facts.is_first_storage || (at != nullptr && at->founder_storage == facts.storage))) {
    here.is_complete = true;
    // After a restart, an empty replica on a replaced disk takes itself for a newcomer.
    if (const auto actor = context_.routing.routes.find(hash_group(group_name, here.generation))) {
      send(actor, group_found{});
      here.began_as_founder = false;
    }
  }
  here.is_leader = false;
  if (!here.is_open || !here.gauge)
    return;
  const auto& gauge = *here.gauge;
  const auto members = gauge.members();
  here.is_leader = gauge.role == raft::role::leader && !gauge.has_failed;
  here.is_diverged = is_diverged(gauge);
  here.is_newcomer = members ? gauge.is_newcomer.load() : here.is_newcomer;
  here.is_complete |= !gauge.is_newcomer && members && members->is_voter(context_.node.options.id);
}

bool replica_manager::take_retry(const std::string& group_name) {
  constexpr int64_t timeouts_max = 16;
  const auto reported = context_.reports.replicas.find(group_name);
  const auto code = reported ? reported->get_troubles().fault.code : errc::none;
  if (code == errc::machine_failed && granted_retries_.erase(group_name) != 0)
    return true;
  if (!is_disk_error(code)) {
    if (const auto known = retries_.find(group_name); known != retries_.end())
      known->second.due_ns = 0;
    return false;
  }
  watched_.insert(group_name);
  auto& next = retries_[group_name];
  const auto now = now_ns();
  if (next.due_ns == 0) {
    const auto pause_max_ns = context_.timeouts_ns(timeouts_max);
    const bool has_worked = now - next.attempted_ns > 4 * pause_max_ns;
    next.pause_ns =
      std::clamp(has_worked ? 0 : 2 * next.pause_ns, context_.timeouts_ns(1), pause_max_ns);
    next.due_ns = now + next.pause_ns;
  }
  if (now < next.due_ns || (code == errc::no_space && !context_.storage.room.has_room_for_files()))
    return false;
  next.due_ns = 0;
  next.attempted_ns = now;
  context_.node.log().info("group=" + group_name + " event=replica_retried");
  return true;
}

void replica_manager::report(const std::string& group_name, const replica* here,
                             const group_record& group, const node_facts& facts) {
  reports_.erase(group_name);
  auto state = next_report(here, group, facts);
  if (!state || reporting_.contains(group_name))
    return;
  if (state == replica_state::dropped && dropped_as_voter_.contains(group_name))
    state = replica_state::dropped_as_voter;
  reports_.emplace(group_name, replica_report{group_name, group.incarnation(),
                                              group.on(facts.self)->since, *state});
}

void replica_manager::send_reports() {
  constexpr size_t commands_max = 8;
  constexpr size_t bytes_max = size_t{16} << 10;
  if (reports_.empty() || !context_.has_announced_storage() || !context_.can_reach_catalog())
    return;
  // While a command is under way, reports collect for the next one.
  constexpr size_t full_batch = bytes_max / sizeof(replica_report);
  while (reports_.size() >= (commands_under_way_ == 0 ? 1 : full_batch)
         && commands_under_way_ < commands_max) {
    replica_reports batch{context_.self(), context_.peers.past->own().value()};
    std::vector<std::string> names;
    for (size_t bytes = 0; bytes < bytes_max && !reports_.empty();) {
      auto next = std::move(reports_.extract(reports_.begin()).mapped());
      bytes += next.name.size() + sizeof next;
      names.push_back(next.name);
      batch.replicas.push_back(std::move(next));
    }
    reporting_.insert(names.begin(), names.end());
    ++commands_under_way_;
    command({std::move(batch)}, [this, names](const result<uint64_t>&) {
      --commands_under_way_;
      for (const auto& group_name : names) { // Reported again if the record is still out of date.
        reporting_.erase(group_name);
        watched_.insert(group_name);
      }
      send_reports();
    });
  }
}

} // namespace caucus::cluster
