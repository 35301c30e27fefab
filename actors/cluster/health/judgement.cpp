#include "actors/cluster/health/judgement.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// A voter without a state still stores entries. That is enough for a leader that has its state.
bool has_working_majority(const group_facts& facts) {
  const bool can_leader_execute =
    facts.leader != node_id{} && facts.state_of(facts.leader).executes();
  return has_majority_of(facts.members, [&](node_id id) {
    const auto& state = facts.state_of(id);
    return state.acknowledges()
           || (can_leader_execute && state.problem == voter_problem::lost_state);
  });
}

bool is_majority_lost(const group_facts& facts) {
  return facts.leader == node_id{} && !has_majority_of(facts.members, [&](node_id id) {
           return facts.state_of(id).problem != voter_problem::lost_data;
         });
}

bool is_state_lost(const group_facts& facts) {
  bool is_any_damaged = false;
  for (const auto id : facts.members.members()) {
    const auto& state = facts.state_of(id);
    const bool is_damaged = state.problem == voter_problem::lost_state;
    if (!is_damaged && !state.is_empty)
      return false;
    is_any_damaged = is_any_damaged || is_damaged;
  }
  return is_any_damaged;
}

bool is_leader_without_state(const group_facts& facts) {
  using enum voter_problem;
  const auto problem = facts.state_of(facts.leader).problem;
  return problem == replaying || problem == lost_state || problem == no_room_to_catch_up;
}

bool lacks_voters(const group_facts& facts) {
  // With fewer than three meant, it depends on an operator whether a second one votes.
  return facts.members.voters.size() < facts.voters_meant
         && (facts.voters_meant >= 3 || !facts.members.staging.empty());
}

/// A node that is being added to a group with enough voters takes nothing away from it.
bool is_needed_member(const group_facts& facts, node_id id) {
  return facts.members.is_voter(id) || (facts.members.staging.contains(id) && lacks_voters(facts));
}

std::pair<health_state, health_finding> judge_replicas(const group_facts& facts) {
  using enum health_finding;
  if (facts.members.voters.empty())
    return {health_state::unavailable, no_members};
  if (!facts.voters.empty()) {
    if (is_majority_lost(facts))
      return {health_state::lost, majority_lost};
    if (is_state_lost(facts))
      return {health_state::lost, no_state};
    if (!has_working_majority(facts))
      return {health_state::unavailable, no_majority};
  }
  if (facts.should_run() && facts.leader == node_id{})
    return {health_state::unavailable, no_leader};
  if (facts.is_leader_busy)
    return {health_state::unavailable, leader_stuck};
  if (is_leader_without_state(facts))
    return {health_state::unavailable, leader_loading};
  if (std::ranges::any_of(facts.voters, [&](auto& x) { return facts.members.is_voter(x.first); }))
    return {health_state::degraded, replica_trouble};
  if (lacks_voters(facts))
    return {health_state::degraded, too_few_replicas};
  return {health_state::well, none};
}

std::pair<health_state, health_finding> judge_group(const group_facts& facts) {
  using enum group_standing;
  if (facts.standing == lost || facts.standing == missing)
    return {health_state::lost, health_finding::standing};
  if (facts.standing == deleting)
    return {health_state::degraded, health_finding::standing};
  if (facts.standing == importing)
    return {health_state::unavailable, health_finding::standing};
  const auto found = judge_replicas(facts);
  const bool is_held_up = facts.standing == unmarked || facts.standing == not_offered;
  if (is_held_up && found.first < health_state::unavailable)
    return {health_state::unavailable, health_finding::standing};
  return found;
}

std::string_view code_of_standing(group_standing x) {
  switch (x) {
    case group_standing::closed: return "closed";
    case group_standing::unmarked: return "waits_for_catalog";
    case group_standing::importing: return "restoring";
    case group_standing::deleting: return "deleting";
    case group_standing::not_offered: return "kind_not_offered";
    case group_standing::lost: return "majority_lost";
    case group_standing::missing: return "shard_missing";
    case group_standing::running: break;
  }
  return "";
}

std::string_view code_of_finding(health_finding x) {
  switch (x) {
    case health_finding::no_members: return "no_members";
    case health_finding::majority_lost: return "majority_lost";
    case health_finding::no_state: return "no_state";
    case health_finding::no_majority: return "no_majority";
    case health_finding::no_leader: return "no_leader";
    case health_finding::leader_stuck: return "handler_stuck";
    case health_finding::leader_loading: return "leader_not_ready";
    case health_finding::too_few_replicas: return "too_few_replicas";
    default: return "";
  }
}

} // namespace

std::string_view to_string(health_state x) {
  switch (x) {
    case health_state::well: return "well";
    case health_state::degraded: return "degraded";
    case health_state::unavailable: return "unavailable";
    case health_state::lost: break;
  }
  return "lost";
}

const voter_state& group_facts::state_of(node_id id) const {
  static const voter_state healthy;
  const auto found = voters.find(id);
  return found == voters.end() ? healthy : found->second;
}

health_verdict judge_health(const group_facts& facts) {
  const auto [health, finding] = judge_group(facts);
  health_verdict verdict{health, finding};
  const auto add = [&reasons = verdict.reasons](std::string_view code) {
    if (!code.empty() && std::ranges::find(reasons, code) == reasons.end())
      reasons.push_back(code);
  };
  add(code_of_standing(facts.standing));
  add(code_of_finding(finding));
  for (const auto& [id, state] : facts.voters)
    if (is_needed_member(facts, id))
      add(state.code());
  return verdict;
}

} // namespace caucus
