// Another part of upgrade_coordinator: it brings this node's groups to the agreed version.

#include "actors/cluster/versions/upgrade_coordinator.hpp"
#include "actors/modules/versions/commands.hpp"

namespace caucus::cluster {

namespace {

/// A group whose commands are waiting for its switch may exceed this limit.
constexpr size_t switches_at_a_time = 256;

bool needs_entry(const upgrades::group_version& x) { return x.is_behind() || x.lacks_layout(); }

/// Faults of the disk or of the log say nothing about the program.
bool is_fault_of_program(errc code) {
  return code == errc::machine_failed || code == errc::version_mismatch || code == errc::malformed;
}

} // namespace

void upgrade_coordinator::collect_lagging() {
  for (const auto& changed : context_.programs->take_changed_groups())
    if (const auto version = changed.lock(); version && needs_entry(*version))
      lagging_[version->group()].version = version;
}

void upgrade_coordinator::switch_led_groups() {
  collect_lagging();
  std::map<std::string, uint64_t> counts;
  for (auto next = lagging_.begin(); next != lagging_.end();) {
    const auto& [group, x] = *next;
    const auto version = x.version.lock();
    const bool is_demanded = version && version->take_demand();
    if (!x.is_busy && (!version || !needs_entry(*version))) {
      next = lagging_.erase(next);
      continue;
    }
    const auto gauge = context_.reports.board.find(group);
    if (const auto members = gauge ? gauge->members() : nullptr;
        version && version->is_behind() && members && members->is_member(context_.node.options.id))
      ++counts[version->key()];
    const bool leads = gauge && gauge->role == raft::role::leader && !gauge->has_failed;
    if (is_demanded || (leads && switches_under_way_ < switches_at_a_time))
      switch_group(group);
    ++next;
  }
  if (counts != unswitched_)
    context_.programs->set_unswitched(unswitched_ = std::move(counts));
}

void upgrade_coordinator::switch_group(const std::string& group) {
  auto& lagging = lagging_.at(group);
  const auto version = lagging.version.lock();
  const auto replica = context_.host.find_group(group);
  if (lagging.is_busy || !version || version->is_given_up() || !replica)
    return;
  lagging.is_busy = true;
  ++switches_under_way_;
  const auto end = [this, group] {
    lagging_.at(group).is_busy = false;
    --switches_under_way_;
  };
  const auto on_error = [end](const caf::error&) { end(); };
  const auto on_switch = [this, end, version](const outcome& x) {
    end();
    version->set_stalled(x.kind != outcome_kind::committed);
    if (x.reason != errc::proposal_too_large)
      return;
    const bool tries_without_layout = version->omit_layout();
    if (!tries_without_layout)
      version->give_up();
    context_.node.log().warning(
      "group=" + version->group()
      + (tries_without_layout ? " event=layout_not_recorded" : " event=version_not_recorded")
      + " action=\"raise proposal-bytes-max\"");
  };
  const auto timeout_ms = context_.node.options.election_ticks * context_.node.options.tick_ms;
  // The log may have the switch already. A linearizable query waits until the log is replayed.
  request(
    *replica, caf::infinite,
    query{.timeout_ms = timeout_ms, .payload = encode_own(commands::group_version, std::tuple{})})
    .then(
      [=, this, to = *replica](const outcome& read) {
        version->set_stalled(read.kind != outcome_kind::committed);
        if (version->is_stalled() || !needs_entry(*version))
          return end();
        // Read first, so that it isn't newer than the record.
        auto layout = version->layout_to_record();
        const auto agreed = version->agreed();
        const auto entry =
          encode_own(commands::record_layout, std::pair{agreed->record, std::move(layout)});
        request(to, caf::infinite, caucus::command{.payload = entry}).then(on_switch, on_error);
      },
      on_error);
}

void upgrade_coordinator::hand_over_to_old_nodes() {
  for (const auto& wanted : context_.programs->take_groups_for_old_leaders()) {
    const auto version = wanted.lock();
    if (!version)
      continue;
    version->forget_wish_for_old_leader();
    const auto gauge = context_.reports.board.find(version->group());
    const auto members = gauge && gauge->role == raft::role::leader ? gauge->members() : nullptr;
    const auto replica = context_.host.find_group(version->group());
    const auto runs_old_program = [&, old = version->in_force()](const auto& x) {
      const auto& [id, peer] = x;
      const auto report = peer.reports.find(version->key());
      return members->is_voter(node_id{id}) && peer.has_answered && report != peer.reports.end()
             && report->second.program && *report->second.program == old->record.program;
    };
    if (const auto peer =
          members && replica ? std::ranges::find_if(peers_, runs_old_program) : peers_.end();
        peer != peers_.end())
      request(*replica, caf::infinite, transfer_leadership{.target = peer->first})
        .then([](const outcome&) {}, [](const caf::error&) {}); // The call's repetition asks again.
  }
}

void upgrade_coordinator::wake_machine(const std::string& group) {
  if (const auto replica = context_.host.find_group(group))
    request(
      *replica, caf::infinite,
      query{.how = freshness::stale, .payload = encode_own(commands::group_version, std::tuple{})})
      .then([](const outcome&) {}, [](const caf::error&) {});
}

std::string upgrade_coordinator::why_unproven(const key_status& x, bool awaits_leaders) {
  const auto& key = x.key;
  std::vector<std::string> groups;
  if (upgrades::is_own_actor_key(key))
    groups.push_back(key.substr(2));
  else if (!context_.copy->status()->is_loaded)
    return "this node hasn't read the cluster's catalog";
  else
    context_.copy->for_each(key + "/", [&](const std::string& group, const group_record& record) {
      if (is_placed(record.generation) && record.runs() && record.on(context_.self()) != nullptr)
        groups.push_back(group);
    });
  const bool restarts_traces = x.program->types != x.agreed->record.program.types;
  std::string waiting;
  for (const auto& group : groups) {
    const auto facts = context_.reports.replicas.find(group);
    if (facts && is_fault_of_program(facts->get_troubles().fault.code))
      return "the new program can't run '" + group + "' on " + node_name(context_.self())
             + " (see caucus why); the old program can still be started";
    if (facts && facts->has_failed())
      continue;
    if (facts && facts->is_differing() && restarts_traces) // The switch would hide the difference.
      return "the replicas of '" + group + "' differ (see caucus why)";
    if (const auto gauge = context_.reports.board.find(group); gauge && gauge->has_replayed)
      continue;
    if (facts && !facts->is_replaying && facts->has_state)
      wake_machine(group);
    if (awaits_leaders
        || (facts && (facts->is_replaying || !facts->is_open || facts->leader != node_id{})))
      waiting = node_name(context_.self()) + " is still replaying the log of '" + group + "'";
  }
  return waiting;
}

} // namespace caucus::cluster
