// Another part of upgrade_coordinator: it brings this node's groups to the agreed version.

#include "actors/cluster/versions/upgrade_coordinator.hpp"
#include "actors/replicated/machine/own_commands.hpp"

namespace caucus::cluster {

namespace {

/// A group whose commands are waiting for its switch may exceed this limit.
constexpr size_t switches_at_a_time = 256;

} // namespace

void upgrade_coordinator::collect_lagging() {
  for (const auto& changed : context_.programs->take_changed_groups())
    if (const auto version = changed.lock(); version && version->is_behind())
      lagging_[version->group()].version = version;
}

void upgrade_coordinator::switch_led_groups() {
  collect_lagging();
  std::map<std::string, uint64_t> counts;
  for (auto next = lagging_.begin(); next != lagging_.end();) {
    const auto& [group, x] = *next;
    const auto version = x.version.lock();
    const bool is_demanded = version && version->take_demand();
    if (!x.is_busy && (!version || !version->is_behind())) {
      next = lagging_.erase(next);
      continue;
    }
    const auto gauge = context_.reports.board.find(group);
    if (const auto members = gauge ? gauge->members() : nullptr;
        version && members && members->is_member(context_.node.options.id))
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
    version->give_up();
    context_.node.log().warning(
      "group=" + version->group()
      + " event=version_not_recorded action=\"raise proposal-bytes-max\"");
  };
  const auto timeout_ms = context_.node.options.election_ticks * context_.node.options.tick_ms;
  // The log may have the switch already. A linearizable query waits until the log is replayed.
  request(*replica, caf::infinite,
          query{.timeout_ms = timeout_ms,
                .payload = encode_own(own_command::group_version, std::tuple{})})
    .then(
      [=, this, to = *replica](const outcome& read) {
        version->set_stalled(read.kind != outcome_kind::committed);
        if (version->is_stalled() || !version->is_behind())
          return end();
        const auto entry = encode_own(own_command::switch_version, version->agreed()->record);
        request(to, caf::infinite, caucus::command{.payload = entry}).then(on_switch, on_error);
      },
      on_error);
}

} // namespace caucus::cluster
