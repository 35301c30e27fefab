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

} // namespace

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
