// Whether a node may stop: from what the leaders of its groups see, without a node.

#include "actors/admin/health/leader_samples.hpp"
#include "actors/cluster/health/stop_advice.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using risk_kind = stop_risk::kind;

constexpr int64_t stop_asked_ms = 1'766'400'000'000;

/// Node 1 leads; all have everything.
leader_sample orders(std::initializer_list<uint64_t> voters, uint64_t last = 100'000) {
  leader_sample x{.name = "orders", .members = {}, .committed = last, .last = last};
  for (const auto id : voters) {
    x.members.voters.insert(node_id{id});
    x.progress[node_id{id}] = {.match = last, .is_active = true};
  }
  return x;
}

std::string advice_for(uint64_t node, const stop_risk& risk, voter_states peers = {}) {
  stop_risks all;
  all.add(risk);
  const auto told = advise_on_stop(
    {.node = node_id{node}, .groups = 1, .peers = std::move(peers), .now_ms = stop_asked_ms}, all);
  CHECK(told.may_stop == (risk.cause == risk_kind::none));
  return told.explanation;
}

} // namespace

TEST_CASE("one of three that are well may stop, also the leader") {
  for (const uint64_t node : {1U, 2U, 3U})
    CHECK(advice_for(node, assess_stop(orders({1, 2, 3}), {node_id{node}}))
          == "yes: the group in which it votes keeps its majority.");
}

TEST_CASE("a node may not stop while another one is away, and is told which") {
  auto x = orders({1, 2, 3});
  x.progress[node_id{3}].is_active = false;
  const auto risk = assess_stop(x, {node_id{2}});
  CHECK(risk.cause == risk_kind::silent);
  const voter_state silent{.problem = voter_problem::disconnected,
                           .since_ms = stop_asked_ms - 40'000};
  CHECK(advice_for(2, risk, {{node_id{3}, silent}})
        == "no: group 'orders' would lose its majority: node 3 has been silent for 40 s.");
  CHECK(advice_for(2, risk)
        == "no: group 'orders' would lose its majority: node 3 doesn't answer the leader.");
  CHECK(assess_stop(x, {node_id{3}}).cause == risk_kind::none); // It is no loss.
}

TEST_CASE("who catches up is waited for, about as long as the last moment promises") {
  auto before = orders({1, 2, 5});
  before.progress[node_id{5}].match = 10'000;
  CHECK(assess_stop(before, {node_id{2}}).cause == risk_kind::behind);
  auto now = orders({1, 2, 5}, 100'100); // The leader has got 100 more, its follower 1,600.
  now.progress[node_id{5}].match = 11'600;
  now.time_ms = 300;
  const auto risk = reassess_stop(before, now, {node_id{2}});
  CHECK(risk.wait_ms / 1000 == 17); // (100,100 - 11,600) / (1,500 / 300 ms)
  CHECK(advice_for(2, risk)
        == "no: group 'orders' would lose its majority until node 5 has caught up, about 17 s.");
  now.progress[node_id{5}].match = 10'000;
  CHECK(advice_for(2, reassess_stop(before, now, {node_id{2}}))
        == "no: group 'orders' would lose its majority until node 5 has caught up.");
}

TEST_CASE("in a busy group whoever has what the leader had a moment ago keeps up") {
  auto before = orders({1, 2, 3});
  before.progress[node_id{3}].match = 99'000;
  CHECK(assess_stop(before, {node_id{2}}).cause == risk_kind::behind);
  auto now = orders({1, 2, 3}, 130'000);
  now.progress[node_id{3}].match = 129'000;
  CHECK(reassess_stop(before, now, {node_id{2}}).cause == risk_kind::none);
}

TEST_CASE("only those are waited for who make a majority") {
  auto x = orders({1, 2, 3, 4, 5});
  x.progress[node_id{3}].match = 50'000;
  x.progress[node_id{4}].match = 10'000;
  x.progress[node_id{5}].is_active = false;
  auto now = x;
  now.time_ms = 1000;
  now.progress[node_id{3}].match = 60'000;
  now.progress[node_id{4}].match = 50'000;
  const auto risk = reassess_stop(x, now, {node_id{2}});
  CHECK(risk.cause == risk_kind::behind);
  CHECK(risk.nodes == std::vector<node_id>{node_id{3}, node_id{4}});
  CHECK(risk.wait_ms / 1000 == 4);
  CHECK(reassess_stop(x, now, {node_id{5}}).nodes == std::vector<node_id>{node_id{4}});
}

TEST_CASE("groups that need each voter say so") {
  CHECK(advice_for(1, assess_stop(orders({1}), {node_id{1}}))
        == "no: node 1 is the only voter of group 'orders'.");
  CHECK(advice_for(1, assess_stop(orders({1, 2}), {node_id{1}}))
        == "no: group 'orders' needs all of its 2 voters.");
}

TEST_CASE("learners may stop, and are no help") {
  auto x = orders({1, 2});
  x.members.learners.insert(node_id{3});
  x.progress[node_id{3}] = {.match = x.last, .is_active = true};
  CHECK(assess_stop(x, {node_id{3}}).cause == risk_kind::none);
  CHECK(assess_stop(x, {node_id{2}}).cause == risk_kind::few_voters);
}

TEST_CASE("while members are replaced both halves have to keep their majority") {
  auto x = orders({3, 4, 5});
  for (const uint64_t id : {1U, 2U, 3U}) {
    x.members.outgoing.insert(node_id{id});
    x.progress[node_id{id}] = {.match = x.last, .is_active = true};
  }
  CHECK(assess_stop(x, {node_id{2}}).cause == risk_kind::none);
  x.progress[node_id{1}].is_active = false;
  CHECK(assess_stop(x, {node_id{2}}).cause == risk_kind::silent);
  CHECK(assess_stop(x, {node_id{5}}).cause == risk_kind::none);
}

TEST_CASE("of many groups the worst is named, and how many more there are") {
  stop_risks all;
  for (int i = 0; i < 5; ++i)
    all.add(assess_stop(orders({1, 2, 3}), {node_id{1}}));
  all.add({.cause = risk_kind::behind, .group = "a", .nodes = {node_id{2}}, .wait_ms = 90'000});
  all.add({.cause = risk_kind::behind, .group = "b", .nodes = {node_id{3}}, .wait_ms = 200'000});
  all.add({.cause = risk_kind::behind, .group = "c", .nodes = {node_id{3}}, .wait_ms = 5'000});
  stop_risks both;
  both.add(all);
  CHECK(advise_on_stop({.node = node_id{1}, .groups = 8}, both).explanation
        == "no: group 'b' would lose its majority until node 3 has caught up, about 3 min; 2 more "
           "groups aren't safe either.");
}

TEST_CASE("who can't know doesn't say yes") {
  stop_risks none;
  CHECK(advise_on_stop({.node = node_id{1}}, none).explanation == "yes: node 1 votes in no group.");
  CHECK(advise_on_stop({.node = node_id{1}, .groups = 2}, none).explanation
        == "no: leaders or members are changing just now; ask again in a few seconds.");
  CHECK(advice_for(1, {.cause = risk_kind::leaderless, .group = "orders"})
        == "no: group 'orders' has no leader, and may need node 1 to elect one.");
  CHECK(
    advice_for(
      1, {.cause = risk_kind::unreported, .group = "a", .nodes = {node_id{2}}, .reason = "busy"})
    == "no: node 2 leads group 'a' and doesn't tell how it is: busy.");
  CHECK(advice_for(1, {.cause = risk_kind::stopping, .nodes = {node_id{2}}})
        == "no: node 2 is stopping; wait until it is back.");
  CHECK(advice_for(1, {.cause = risk_kind::full, .nodes = {node_id{2}}})
        == "no: node 2 takes no entries, because its disk is full; make room there first.");
}

TEST_CASE("a node that leads hands over first") {
  stop_risks all;
  all.add({}, 12);
  CHECK(advise_on_stop({.node = node_id{1}, .groups = 12, .led = 4}, all).explanation
        == "yes: all 12 groups in which it votes keep their majority. Before it stops, it hands "
           "over the 4 that it leads.");
}

TEST_CASE("what one node finds another one reads") {
  stop_risks x;
  x.add({.cause = risk_kind::behind,
         .group = "ord\xff",
         .nodes = {node_id{5}},
         .wait_ms = 7,
         .voters = 3},
        9);
  const auto read = read_stop_risks(write_stop_risks(x));
  REQUIRE(read.ok());
  CHECK(read->groups == 9);
  CHECK(read->at_risk == 9);
  CHECK(read->worst.cause == risk_kind::behind);
  CHECK(read->worst.group == "ord\xef\xbf\xbd"); // Names may have any bytes, JSON may not.
  CHECK(read->worst.nodes == x.worst.nodes);
  CHECK(read->worst.wait_ms == 7);
  CHECK_FALSE(read_stop_risks("[]").ok());
  CHECK_FALSE(read_stop_risks(R"({"groups":"many"})").ok());
  auto newer = write_stop_risks(x);
  newer.replace(newer.find("behind"), 6, "beyond");
  CHECK(read_stop_risks(newer)->worst.cause == risk_kind::unreported);
}

} // namespace caucus::testing
