// Another part of upgrade_coordinator: what operators ask of it.

#include "actors/cluster/versions/upgrade_coordinator.hpp"

namespace caucus::cluster {

namespace {

constexpr size_t reported_keys_max = 1000;

std::string_view state_of_program(const upgrades::node_program& x,
                                  const upgrades::version_record& agreed) {
  if (x.program == nullptr)
    return x.has_answered ? "not_offered" : "silent";
  if (agreed.serial == 0 || *x.program == agreed.program)
    return "current";
  return upgrades::why_older(*x.program, agreed).empty() ? "new" : "outdated";
}

} // namespace

result<uint64_t> upgrade_coordinator::finish(const std::string& key) {
  const auto x = context_.programs->find(key);
  if (!x)
    return error{errc::no_such_group, "this node knows no kind or actor '" + key
                                        + "' that has versions (see caucus kinds)"};
  const auto verdict = judge(*x, true);
  if (!verdict.obstacle.empty())
    return error{errc::invalid_change, "'" + key + "' can't switch: " + verdict.obstacle};
  if (!verdict.next)
    return uint64_t{x->agreed->record.program.version};
  context_.programs->take_verdict(key, verdict, false);
  save(true);
  context_.node.log().info("event=version_switched kind=" + key
                           + " version=" + std::to_string(verdict.next->program.version));
  return uint64_t{verdict.next->program.version};
}

std::vector<std::string> upgrade_coordinator::warnings_of(const key_status& x) {
  std::vector<std::string> found;
  if (!x.agreed->unwritable.empty())
    found.push_back("the new program writes " + x.agreed->unwritable
                    + " already, which old nodes can't read: give each removed field a function "
                      "that returns its value");
  if (x.has_waiting_calls)
    found.emplace_back(
      "calls wait for the switch, because the version in force can't hold what they bring or do: "
      "start the new program on all nodes, and with defer-upgrades run 'caucus upgrade'");
  if (x.has_dropped)
    found.emplace_back("a handler has sent a new message or set a new timer before the switch, and "
                       "it was dropped: check context.version() first");
  if (x.has_discarded)
    found.push_back("a handler has written to a new field before the switch, and the value was "
                    "discarded (new fields: "
                    + upgrades::list_new_fields(x.own->layout, x.agreed->scope.limits)
                    + "): check context.version() first");
  if (x.unreadable_version != 0)
    found.push_back("groups with data of version " + std::to_string(x.unreadable_version)
                    + " are out of service, because this program is too old: start the newer one");
  return found;
}

kind_report upgrade_coordinator::report(const key_status& x) const {
  const auto& agreed = x.agreed->record;
  kind_report made{.key = x.key,
                   .version = agreed.serial == 0 ? 0 : agreed.program.version,
                   .obstacle = judge(x, false).obstacle,
                   .warnings = warnings_of(x)};
  for (const auto& one : programs_on(nodes_of(x.key), x))
    made.programs.push_back(
      {one.node, one.program != nullptr ? one.program->version : 0, state_of_program(one, agreed),
       one.program != nullptr && x.own
         && upgrades::differ_only_elsewhere(*one.program, agreed.program, x.own->used_types)});
  const auto count_in = [&](const std::map<std::string, uint64_t>& counts) {
    return counts.contains(x.key) ? counts.at(x.key) : 0;
  };
  made.unswitched = count_in(unswitched_);
  for (const auto& [id, peer] : peers_) {
    const auto known = peer.reports.find(x.key);
    const bool has_not_heard = known != peer.reports.end() && known->second.program
                               && known->second.agreed_id != x.agreed->id;
    made.unswitched += std::max<uint64_t>(count_in(peer.unswitched), has_not_heard ? 1 : 0);
  }
  return made;
}

kind_reports upgrade_coordinator::report_all() const {
  kind_reports all;
  for (const auto& x : context_.programs->all())
    if (auto one = report(x); !one.programs.empty())
      all.kinds.push_back(std::move(one));
  all.count = all.kinds.size();
  std::ranges::stable_sort(all.kinds, {}, [](const kind_report& x) {
    const bool is_own = upgrades::is_own_actor_key(x.key);
    return std::pair{is_own, is_own && x.obstacle.empty() && x.unswitched == 0};
  });
  if (all.kinds.size() > reported_keys_max)
    all.kinds.erase(all.kinds.begin() + reported_keys_max, all.kinds.end());
  return all;
}

} // namespace caucus::cluster
