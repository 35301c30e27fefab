#include "actors/cluster/health/stop_rule.hpp"

#include "actors/cluster/health/sentences.hpp"

#include <algorithm>

namespace caucus {

namespace {

using stop_cause = stop_risk::kind;

/// One group, and the nodes that would be left of it.
struct stop_assessment {
  const group_facts& facts;
  const stop_plan& plan;
  std::vector<node_id> members = facts.members.members();

  [[nodiscard]] bool stays(node_id id) const {
    return !plan.nodes.contains(id) && !plan.reserved.contains(id);
  }
  /// To stop a node that is down already changes nothing.
  template <class Predicate>
  [[nodiscard]] bool is_any_stopping_node(const Predicate& is_so) const {
    return std::ranges::any_of(members, [&](node_id id) {
      const auto& state = facts.state_of(id);
      return plan.nodes.contains(id) && state.problem != voter_problem::disconnected
             && is_so(id, state);
    });
  }
  template <class Predicate>
  [[nodiscard]] bool is_majority_of_remaining(const Predicate& is_so) const {
    return has_majority_of(facts.members,
                           [&](node_id id) { return stays(id) && is_so(facts.state_of(id)); });
  }
  [[nodiscard]] bool does_state_stay() const {
    return std::ranges::any_of(
      members, [&](node_id id) { return stays(id) && facts.state_of(id).has_state(); });
  }

  /// False if either node reports that it has no connection to the other.
  [[nodiscard]] bool are_connected(node_id one, node_id other) const {
    const auto misses = [this](node_id reporter, node_id peer) {
      const auto report = plan.connections.find(reporter);
      return report != plan.connections.end() && !report->second.contains(peer);
    };
    return one == other || (!misses(one, other) && !misses(other, one));
  }

  /// Whether a voter that may lead is connected to a majority of members that count.
  template <class MayLead, class Counts>
  [[nodiscard]] bool can_elect(const MayLead& may_lead, const Counts& counts) const {
    return std::ranges::any_of(members, [&](node_id candidate) {
      return facts.members.is_voter(candidate) && may_lead(candidate)
             && has_majority_of(facts.members, [&](node_id id) {
                  return counts(id) && are_connected(candidate, id);
                });
    });
  }

  /// Whether the members that count could elect a leader that executes commands.
  template <class Counts>
  [[nodiscard]] bool could_serve(const Counts& counts) const {
    const auto stores = [&](node_id id) {
      const auto& state = facts.state_of(id);
      return counts(id) && (state.acknowledges() || state.problem == voter_problem::lost_state);
    };
    return can_elect([&](node_id id) { return counts(id) && facts.state_of(id).executes(); },
                     stores);
  }

  [[nodiscard]] bool stays_and_works(node_id id) const {
    return stays(id) && facts.state_of(id).problem == voter_problem::none;
  }

  /// Enough voters remain, but they may have been connected only to the nodes that stop.
  [[nodiscard]] stop_risk assess_connections() const {
    const auto remains = [this](node_id id) { return stays_and_works(id); };
    if (can_elect(remains, remains))
      return {};
    const auto remaining = other_voters([&](node_id id, auto) { return remains(id); });
    const auto voter = remaining.front();
    const auto unreached =
      other_voters([&](node_id id, auto) { return remains(id) && !are_connected(voter, id); });
    return {.cause = stop_cause::silent,
            .nodes = remaining,
            .reason = format_nodes({voter}) + " has no connection to " + format_nodes(unreached)};
  }

  /// Enough voters remain, but a start reads only the heads of their states.
  [[nodiscard]] stop_risk assess_checks() const {
    const auto remaining = other_voters([this](node_id id, auto) { return stays_and_works(id); });
    const bool is_at_risk =
      facts.origin == group_origin::placed
      && is_any_stopping_node([](node_id, const voter_state& x) { return x.has_state(); })
      && std::ranges::all_of(remaining, [this](node_id id) { return plan.unchecked.contains(id); });
    return is_at_risk ? stop_risk{.cause = stop_cause::unchecked, .nodes = remaining} : stop_risk{};
  }

  /// A replica that doesn't work may need a restart to work again, also while the others don't work
  /// either. Then it is enough that a majority keeps the data, and that callers lose nothing.
  [[nodiscard]] bool may_broken_replicas_stop() const {
    const auto works = [](node_id, const voter_state& x) {
      return x.problem == voter_problem::none;
    };
    return !is_any_stopping_node(works)
           && is_majority_of_remaining([](const voter_state& x) { return x.has_log(); })
           && (!could_serve([](node_id) { return true; })
               || could_serve([this](node_id id) { return stays(id); }));
  }

  [[nodiscard]] stop_risk without_enough_voters() const {
    stop_risk risk{.cause = stop_cause::few_voters, .voters = facts.members.voters.size()};
    if (plan.is_zone)
      return risk;
    const bool is_meant_to_survive = std::max<uint64_t>(facts.voters_meant, members.size()) >= 3;
    std::ranges::copy_if(members, std::back_inserter(risk.nodes), [&](node_id id) {
      const auto& state = facts.state_of(id);
      const bool will_vote =
        is_meant_to_survive
          ? !facts.members.is_voter(id)
          : facts.members.staging.contains(id) && state.problem != voter_problem::disconnected;
      return !plan.nodes.contains(id) && (will_vote || state.is_catching_up());
    });
    if (is_meant_to_survive || !risk.nodes.empty())
      risk.cause = stop_cause::behind;
    return risk;
  }

  [[nodiscard]] std::vector<node_id> other_voters(const auto& is_so) const {
    std::vector<node_id> found;
    std::ranges::copy_if(members, std::back_inserter(found), [&](node_id id) {
      return facts.members.is_voter(id) && !plan.nodes.contains(id)
             && is_so(id, facts.state_of(id).problem);
    });
    return found;
  }

  /// Names the voters that are missing from the majority.
  [[nodiscard]] stop_risk without_majority() const {
    using enum voter_problem;
    if (!has_majority_of(facts.members, [&](node_id id) { return !plan.nodes.contains(id); }))
      return without_enough_voters();
    const auto unwell = other_voters([](node_id, voter_problem x) { return x != none; });
    const auto are_all = [&](voter_problem problem) {
      return std::ranges::all_of(unwell,
                                 [&](node_id id) { return facts.state_of(id).problem == problem; });
    };
    if (unwell.empty())
      return {.cause = stop_cause::reserved,
              .nodes = other_voters([&](node_id id, auto) { return plan.reserved.contains(id); })};
    if (are_all(stopping))
      return {.cause = stop_cause::stopping, .nodes = unwell};
    if (are_all(disk_full))
      return {.cause = stop_cause::full, .nodes = unwell};
    if (std::ranges::all_of(unwell,
                            [&](node_id id) { return facts.state_of(id).is_catching_up(); }))
      return {.cause = stop_cause::behind, .nodes = unwell};
    return {.cause = stop_cause::silent,
            .nodes = unwell,
            .reason = describe_problems(facts.voters, unwell, facts.now_ms)};
  }
};

} // namespace

stop_risk assess_stop(const group_facts& facts, const stop_plan& plan) {
  const stop_assessment group{facts, plan};
  const auto has_data = [](node_id, const voter_state& x) { return !x.is_empty; };
  if (facts.standing == group_standing::deleting || !group.is_any_stopping_node(has_data))
    return {};
  if (group.is_any_stopping_node(
        [](node_id, auto& x) { return x.fault.code == errc::history_differs; }))
    return {.cause = stop_cause::other_history};
  if (judge_health(facts).health == health_state::lost)
    return {.cause = stop_cause::rest_of_lost};
  if (plan.has_failed)
    return {};
  const auto works = [](const voter_state& x) { return x.problem == voter_problem::none; };
  const bool is_voter =
    group.is_any_stopping_node([&](node_id id, auto&) { return facts.members.is_voter(id); });
  const bool is_leaderless = facts.should_run() && facts.leader == node_id{};
  const bool keeps_majority = group.is_majority_of_remaining(works);
  if (keeps_majority && !is_leaderless) {
    const auto risk = is_voter ? group.assess_connections() : stop_risk{};
    return risk.cause != stop_cause::none ? risk : group.assess_checks();
  }
  const bool is_only_state =
    !group.does_state_stay()
    && group.is_any_stopping_node([](node_id, auto& x) { return x.has_state(); })
    && std::ranges::any_of(facts.voters,
                           [](auto& x) { return x.second.problem == voter_problem::lost_state; });
  if (is_only_state)
    return {.cause = stop_cause::only_state};
  if (!is_voter || group.may_broken_replicas_stop())
    return {};
  return keeps_majority ? stop_risk{.cause = stop_cause::leaderless} : group.without_majority();
}

void stop_risks::add(stop_risk risk) {
  ++groups;
  at_risk += risk.cause == stop_cause::none ? 0 : 1;
  if (risk.cause > worst.cause)
    worst = std::move(risk);
}

void stop_risks::add(const stop_risks& other) {
  groups += other.groups;
  at_risk += other.at_risk;
  if (other.worst.cause > worst.cause)
    worst = other.worst;
}

void stop_survey::add(const std::string& group, const group_facts& facts, const stop_plan& plan) {
  auto risk = assess_stop(facts, plan);
  risk.group = group;
  const bool is_temporary = risk.cause != stop_cause::few_voters;
  if (facts.origin == group_origin::catalog) {
    can_reserve = is_temporary && judge_health(facts).health < health_state::unavailable;
    of_catalog = std::move(risk);
    return;
  }
  const auto votes = [&](node_id id) { return facts.members.is_voter(id); };
  if (risk.cause == stop_cause::none
      && (!facts.should_run() || std::ranges::none_of(plan.nodes, votes)))
    return;
  led += plan.nodes.contains(facts.leader) ? 1 : 0;
  (is_temporary ? temporary : permanent).add(std::move(risk));
}

stop_risks stop_survey::decisive_risks(bool prefers_temporary) const {
  const bool is_catalog_temporary =
    of_catalog.cause != stop_cause::none && of_catalog.cause != stop_cause::few_voters;
  auto found = temporary;
  if (!prefers_temporary || (temporary.at_risk == 0 && !is_catalog_temporary))
    found.add(permanent);
  if (found.at_risk == 0 && of_catalog.cause != stop_cause::none)
    found.add(of_catalog);
  return found;
}

} // namespace caucus
