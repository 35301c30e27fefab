#include "actors/cluster/health/member_reader.hpp"

#include <algorithm>

namespace caucus::cluster {

namespace {

bool is_listed(const std::vector<node_id>& nodes, node_id node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

} // namespace

const replica_facts* member_reader::report_of(node_id node) const {
  if (!evidence.host_of(node).is_reporting())
    return nullptr;
  const bool has_generation = record != nullptr && is_placed(record->generation);
  for (const auto& [reporter, replica] : evidence.reports_of(name))
    if (reporter == node && (!has_generation || replica.generation == record->generation))
      return &replica;
  return nullptr;
}

node_id member_reader::find_leader() const {
  node_id leader;
  uint64_t term = 0;
  for (const auto& report : evidence.reports_of(name)) {
    const auto* replica = report_of(report.first);
    if (replica == nullptr || replica->leader == node_id{} || replica->term < term)
      continue;
    // A leader that reports speaks for itself. Followers may not have noticed its end yet.
    const bool is_proven =
      replica->leader == report.first
      || (!evidence.host_of(replica->leader).is_reporting()
          && evidence.host_of(report.first).facts.connected.contains(replica->leader));
    if (is_proven) {
      leader = replica->leader;
      term = replica->term;
    }
  }
  return leader;
}

membership::configuration member_reader::find_members(node_id leader) const {
  if (const auto* leading = report_of(leader); leading != nullptr && leading->members)
    return *leading->members;
  const replica_facts* newest = nullptr;
  for (const auto& report : evidence.reports_of(name))
    if (const auto* replica = report_of(report.first);
        replica != nullptr && replica->members && !replica->members->voters.empty()
        && (newest == nullptr || replica->configuration > newest->configuration))
      newest = replica;
  if (newest != nullptr && (record == nullptr || newest->configuration >= record->configuration))
    return *newest->members;
  membership::configuration members;
  if (record != nullptr)
    for (const auto& at : record->places)
      (at.is_voter() ? members.voters : members.learners).insert(node_id{at.node});
  return members;
}

/// Without a majority the catalog can't record a new disk, but it still has the old one's id.
bool member_reader::has_lost_disk(node_id node) const {
  const auto* at = record != nullptr ? record->on(node.value()) : nullptr;
  const auto* known = nodes.find(node.value());
  const auto& host = evidence.host_of(node);
  // Without a copy of the catalog, the member's own report is the only sign of a new disk.
  if (nodes.nodes.empty() && host.facts.has_replaced_disk)
    return true;
  return (at != nullptr && at->state == replica_state::missing)
         || (known != nullptr && known->storage.id != 0 && host.is_reporting()
             && host.facts.storage != known->storage.id);
}

voter_state member_reader::state_without_link(node_id node, node_id leader) const {
  const auto* leading = report_of(leader);
  const bool is_heard =
    node == leader
    || (leading != nullptr && evidence.host_of(leader).facts.connected.contains(node)
        && !is_listed(leading->get_troubles().silent, node)
        && !is_listed(leading->get_troubles().behind, node));
  const auto& link = evidence.host_of(node).link;
  if (is_heard && link.problem != voter_problem::unresponsive)
    return {.problem = voter_problem::unseen};
  return link;
}

voter_problem member_reader::problem_of_open(node_id node, const replica_facts& replica,
                                             node_id leader) const {
  using enum voter_problem;
  const auto& host = evidence.host_of(node);
  const auto* leading = report_of(leader);
  const bool is_behind = leading != nullptr && is_listed(leading->get_troubles().behind, node);
  if (!host.facts.has_room_for_log)
    return disk_full;
  if (!host.facts.has_room_for_files && (is_behind || replica.is_replaying))
    return no_room_to_catch_up;
  if (!replica.has_state)
    return lost_state;
  if (leader != node_id{} && replica.leader == node_id{})
    return cut_off;
  if (leading != nullptr && is_listed(leading->get_troubles().silent, node))
    return inactive_at_leader;
  if (is_behind)
    return behind;
  if (host.stuck.contains(name))
    return handler_stuck;
  if (replica.is_replaying)
    return replaying;
  if (replica.is_differing())
    return state_differs;
  if (host.facts.is_stopping)
    return stopping;
  return host.facts.has_room_for_files ? none : no_room;
}

voter_state member_reader::state_of(node_id node, const group_facts& facts) const {
  using enum voter_problem;
  const auto& host = evidence.host_of(node);
  if (host.link.problem != none)
    return state_without_link(node, facts.leader);
  const bool has_room = host.facts.has_room_for_log && host.facts.has_room_for_files;
  const auto without_data = facts.leader == node_id{} ? lost_data
                            : has_room                ? repairing
                                                      : no_room_to_catch_up;
  const auto* replica = report_of(node);
  if (replica == nullptr && facts.origin == group_origin::program && !has_lost_disk(node))
    return {.problem = group_not_open};
  if (replica == nullptr)
    return {.problem = has_lost_disk(node) ? without_data : replica_missing, .is_empty = true};
  if (replica->has_failed())
    return {.problem = stopped, .fault = replica->get_troubles().fault};
  // Without a leader, the empty replicas of a new group have no vote either.
  const bool may_be_new = facts.leader == node_id{} && !replica->has_entries
                          && !host.facts.has_replaced_disk && !has_lost_disk(node);
  if (!replica->has_vote && !may_be_new)
    return {.problem = without_data, .is_empty = !replica->has_entries};
  if (!replica->is_open)
    return {.problem = facts.should_run() ? group_not_open : none};
  voter_state state{.problem = problem_of_open(node, *replica, facts.leader)};
  if (state.problem == state_differs || state.problem == lost_state)
    state.reason = replica->get_troubles().fault.text;
  if (state.problem == handler_stuck)
    state.since_ms = facts.now_ms - host.stuck.at(name);
  // Until the catalog has heard of the repair, the loss of another disk would make the group lost.
  if (state.problem == none && has_lost_disk(node) && facts.leader != node_id{}
      && facts.origin == group_origin::placed)
    state.problem = behind;
  return state;
}

void member_reader::fill(group_facts& facts) const {
  facts.leader = find_leader();
  facts.members = find_members(facts.leader);
  for (const auto id : facts.members.members())
    if (auto state = state_of(id, facts); state.problem != voter_problem::none)
      facts.voters.emplace(id, std::move(state));
  facts.is_leader_busy = facts.state_of(facts.leader).problem == voter_problem::handler_stuck;
}

} // namespace caucus::cluster
