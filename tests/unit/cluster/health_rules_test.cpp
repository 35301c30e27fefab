// The judgement of a group, and whether nodes may stop: from facts, without a node.

#include "actors/cluster/health/stop_advice.hpp"
#include "actors/cluster/health/stuck_watch.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using problem = voter_problem;
using cause = stop_risk::kind;
using reason_codes = std::vector<std::string_view>;

/// Node 1 leads voters 1 to N, who have these problems.
group_facts facts_with(std::initializer_list<problem> problems, uint64_t leader = 1) {
  group_facts x{.leader = node_id{leader}, .origin = group_origin::placed};
  for (const auto one : problems) {
    const node_id id{++x.voters_meant};
    x.members.voters.insert(id);
    if (one != problem::none)
      x.voters[id].problem = one;
  }
  return x;
}

health_state health_with(std::initializer_list<problem> problems, uint64_t leader = 1) {
  return judge_health(facts_with(problems, leader)).health;
}

cause risk_of_stop(const group_facts& facts, uint64_t node, std::set<node_id> reserved = {}) {
  return assess_stop(facts, {{node_id{node}}, std::move(reserved)}).cause;
}

/// What node 1 is told, if it votes in these groups.
std::string advice_to_first(const std::map<std::string, group_facts>& groups) {
  stop_survey survey;
  for (const auto& [name, facts] : groups)
    survey.add(name, facts, {{node_id{1}}});
  return advise_on_stop({.node = node_id{1}, .led = survey.led}, survey.decisive_risks(false))
    .explanation;
}

} // namespace

TEST_CASE("may-i-stop: a voter that stays must have read its database since its start") {
  using enum voter_problem;
  const auto risk = [](const group_facts& facts, std::set<node_id> unchecked) {
    return assess_stop(facts, {.nodes = {node_id{1}}, .unchecked = std::move(unchecked)});
  };
  const node_id two{2};
  const node_id three{3};
  const auto well = facts_with({none, none, none});
  CHECK(risk(well, {two}).cause == cause::none);
  CHECK(risk(well, {two, three}).cause == cause::unchecked);
  CHECK(risk(well, {two, three}).nodes == std::vector{two, three});
  CHECK(risk(facts_with({lost_state, none, none}, 2), {two, three}).cause == cause::none);
  CHECK(risk(facts_with({none, none, none, none, lost_state}), {two, three, node_id{4}}).cause
        == cause::unchecked);
}

TEST_CASE("health: a group is well only if every replica that it should have works") {
  using enum voter_problem;
  CHECK(health_with({none, none, none}) == health_state::well);
  for (const auto one : {disconnected, disk_full, no_room, repairing, behind, lost_state, replaying,
                         handler_stuck, replica_missing, stopping, stopped})
    CHECK(health_with({none, none, one}) == health_state::degraded);
  auto two_of_three = facts_with({none, none});
  two_of_three.voters_meant = 3;
  CHECK(judge_health(two_of_three).reasons == reason_codes{"too_few_replicas"});
}

TEST_CASE("health: connected voters that can't store entries are no majority") {
  using enum voter_problem;
  CHECK(judge_health(facts_with({none, disk_full, disk_full}))
        == health_verdict{
          health_state::unavailable, health_finding::no_majority, {"no_majority", "disk_full"}});
  CHECK(health_with({none, disconnected, no_room_to_catch_up}) == health_state::unavailable);
  CHECK(health_with({none, lost_state, lost_state}) == health_state::degraded);
  CHECK(health_with({lost_state, none, none}) == health_state::unavailable);
  CHECK(health_with({replaying, none, none}) == health_state::unavailable);
}

TEST_CASE("health: a group is lost by what its replicas report, never by their silence") {
  using enum voter_problem;
  CHECK(health_with({none, lost_data, lost_data}, 0) == health_state::lost);
  CHECK(health_with({lost_state, lost_state, lost_state}) == health_state::lost);
  CHECK(health_with({none, lost_data, disconnected}, 0) == health_state::unavailable);
  CHECK(health_with({lost_state, lost_state, disconnected}) == health_state::unavailable);
  CHECK(judge_health({.standing = group_standing::missing}).reasons
        == reason_codes{"shard_missing"});
}

TEST_CASE("may-i-stop: the nodes that stay must be a majority that works") {
  using enum voter_problem;
  CHECK(risk_of_stop(facts_with({none, none, none}), 1) == cause::none);
  CHECK(risk_of_stop(facts_with({none, none, repairing}), 1) == cause::behind);
  CHECK(risk_of_stop(facts_with({none, none, disk_full}), 1) == cause::full);
  CHECK(risk_of_stop(facts_with({none, none, no_room}), 1) == cause::silent);
  CHECK(risk_of_stop(facts_with({none, lost_state, lost_state}), 1) == cause::only_state);
  CHECK(risk_of_stop(facts_with({none, lost_data, lost_data}, 0), 1) == cause::rest_of_lost);
  CHECK(risk_of_stop(facts_with({none, none, none, none, behind}), 1) == cause::none);
}

TEST_CASE(
  "may-i-stop: a node may restart for its own trouble, but not with the only other history") {
  using enum voter_problem;
  auto x = facts_with({none, none, stopped});
  x.voters[node_id{3}].fault.code = errc::io_failed;
  CHECK(risk_of_stop(x, 3) == cause::none);
  x.voters[node_id{3}].fault.code = errc::history_differs;
  CHECK(risk_of_stop(x, 3) == cause::other_history);
  CHECK(risk_of_stop(facts_with({disk_full, disk_full, disk_full}, 0), 2) == cause::none);
}

TEST_CASE("may-i-stop: a node that has reserved a stop counts as stopped") {
  using enum voter_problem;
  CHECK(risk_of_stop(facts_with({none, none, none}), 1, {node_id{2}}) == cause::reserved);
  CHECK(risk_of_stop(facts_with({none, none, none}), 1, {node_id{4}}) == cause::none);
  CHECK(risk_of_stop(facts_with({none, none, none, none, none}), 1, {node_id{2}}) == cause::none);
}

TEST_CASE(
  "may-i-stop: no wait helps only if a group is meant to be small, and isn't under repair") {
  using enum voter_problem;
  CHECK(risk_of_stop(facts_with({none}), 1) == cause::few_voters);
  CHECK(risk_of_stop(facts_with({none, disconnected}), 1) == cause::few_voters);
  CHECK(risk_of_stop(facts_with({none, repairing}), 1) == cause::behind);
  auto with_learner = facts_with({none, none});
  with_learner.members.learners.emplace(3);
  CHECK(risk_of_stop(with_learner, 1) == cause::behind);

  const stop_plan plan{{node_id{1}}};
  stop_survey survey;
  survey.add("small", facts_with({none}), plan);
  CHECK(advise_on_stop({.node = node_id{1}}, survey.decisive_risks(true)).is_final);
  survey.add("large", facts_with({none, none, behind}), plan);
  CHECK_FALSE(advise_on_stop({.node = node_id{1}}, survey.decisive_risks(true)).is_final);
}

TEST_CASE("may-i-stop: learners may stop, and are no help") {
  using enum voter_problem;
  auto x = facts_with({none, none});
  x.members.learners.emplace(3);
  CHECK(risk_of_stop(x, 3) == cause::none);
  CHECK(risk_of_stop(x, 2) != cause::none);
}

TEST_CASE("may-i-stop: while members are replaced, both halves must keep their majority") {
  group_facts x{.leader = node_id{3}};
  x.members.voters = {node_id{3}, node_id{4}, node_id{5}};
  x.members.outgoing = {node_id{1}, node_id{2}, node_id{3}};
  CHECK(risk_of_stop(x, 2) == cause::none);
  x.voters[node_id{1}].problem = problem::disconnected;
  CHECK(risk_of_stop(x, 2) == cause::silent);
  CHECK(risk_of_stop(x, 5) == cause::none);
  CHECK(risk_of_stop(x, 1) == cause::none);
}

TEST_CASE("may-i-stop: a node that has failed may stop, unless its data is needed") {
  using enum voter_problem;
  const stop_plan failed{.nodes = {node_id{1}}, .has_failed = true};
  auto x = facts_with({stopped, disconnected, disconnected}, 0);
  CHECK(risk_of_stop(x, 1) == cause::silent);
  CHECK(assess_stop(x, failed).cause == cause::none);
  x.standing = group_standing::lost;
  CHECK(assess_stop(x, failed).cause == cause::rest_of_lost);
}

TEST_CASE("may-i-stop: a yes counts the groups, and those that the node leads") {
  using enum voter_problem;
  CHECK(advice_to_first({}) == "yes: node 1 votes in no group.");
  CHECK(advice_to_first({{"a", facts_with({none, none, none}, 2)}})
        == "yes: the group in which it votes keeps its majority.");
  CHECK(advice_to_first(
          {{"a", facts_with({none, none, none})}, {"b", facts_with({none, none, none}, 2)}})
        == "yes: all 2 groups in which it votes keep their majority. Before it stops, it hands "
           "over the 1 that it leads.");
}

TEST_CASE("may-i-stop: a no names the worst group and its cause") {
  using enum voter_problem;
  const auto advice = [](const group_facts& facts) { return advice_to_first({{"a", facts}}); };
  CHECK(advice(facts_with({none})) == "no: node 1 is the only voter of group 'a'.");
  CHECK(advice(facts_with({none, none})) == "no: group 'a' needs all of its 2 voters.");
  CHECK(advice(facts_with({none, none, behind}))
        == "no: group 'a' would lose its majority until node 3 has caught up.");
  CHECK(advice(facts_with({none, none, none}, 0))
        == "no: group 'a' has no leader, and may need node 1 to elect one.");
  CHECK(advice(facts_with({none, stopping, none}))
        == "no: node 2 is stopping; wait until it is back.");
  CHECK(advice(facts_with({none, disk_full, none}))
        == "no: node 2 takes no entries, because its disk is full; make room there first.");
  CHECK(
    advice_to_first({{"a", facts_with({none, none, behind})},
                     {"b", facts_with({none, none, disconnected})},
                     {"c", facts_with({none, none, none})}})
    == "no: group 'b' would lose its majority: node 3 is silent; 1 more group isn't safe either.");
}

TEST_CASE("health: a state machine is stuck only while it stays in one call") {
  constexpr int64_t half_second_ns = 500'000'000;
  cluster::stuck_watch watch;
  CHECK(watch.sample({{"busy", 1}, {"stuck", 7}}, 0).empty());
  CHECK(watch.sample({{"busy", 2}, {"stuck", 7}}, half_second_ns).empty());
  CHECK(watch.sample({{"busy", 3}, {"stuck", 7}}, 3 * half_second_ns)
        == replica_table::stuck_handlers{{"stuck", 1500}});
  CHECK(watch.sample({}, 4 * half_second_ns).empty());
}

} // namespace caucus::testing
