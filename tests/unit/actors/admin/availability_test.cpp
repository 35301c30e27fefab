// What people are told about a group: from facts, without a node.

#include "actors/cluster/health/availability.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

constexpr int64_t now_ms = 1'766'400'000'000;
const std::string lost = "If they are lost for good, run 'caucus recover'.";

std::set<node_id> nodes(std::initializer_list<uint64_t> ids) {
  std::set<node_id> all;
  for (const auto id : ids)
    all.insert(node_id{id});
  return all;
}

/// Node 1 is asked; all voters are well.
group_facts facts(std::initializer_list<uint64_t> voters, uint64_t leader) {
  group_facts x{.local_node = node_id{1}, .now_ms = now_ms, .leader = node_id{leader}};
  x.members.voters = nodes(voters);
  return x;
}

voter_state silent_for(int64_t seconds) {
  return {.problem = voter_problem::disconnected, .since_ms = now_ms - seconds * 1000};
}

void expect(const group_facts& x, bool is_available, const std::string& why,
            const std::string& next_step) {
  const auto told = assess_availability(x);
  CHECK(told.is_available == is_available);
  CHECK(told.explanation == why);
  CHECK(told.next_step == next_step);
}

} // namespace

TEST_CASE("a group that is well says who leads, and that nothing is to be done") {
  expect(facts({1, 2, 3}, 2), true, "Node 2 leads, and all 3 voters are well.", "");
}

TEST_CASE("without a majority each cause is named, and what is enough to have one again") {
  auto x = facts({1, 2, 3}, 0);
  x.voters[node_id{2}] = silent_for(40);
  x.voters[node_id{3}].problem = voter_problem::disk_full;
  expect(x, false,
         "2 of 3 members are needed; node 2 has been silent for 40 s, node 3 has a full disk.",
         "Start node 2 again, or make room on the disk of node 3.");
}

TEST_CASE("a leader that can't commit any more makes no group available") {
  auto x = facts({1, 2, 3}, 1);
  x.voters[node_id{2}] = silent_for(1);
  x.voters[node_id{3}].problem = voter_problem::disk_full;
  CHECK_FALSE(assess_availability(x).is_available);
}

TEST_CASE("a node that reaches nobody doesn't claim that the others are dead") {
  auto x = facts({1, 2, 3}, 0);
  x.voters[node_id{2}] = silent_for(40);
  x.voters[node_id{3}] = silent_for(40);
  expect(x, false, "2 of 3 members are needed; nodes 2 and 3 have been silent for 40 s.",
         "Start node 2 or 3 again. If they run, check the network of node 1. " + lost);
}

TEST_CASE("a node without its replica of a placed group needs the catalog, not another program") {
  auto x = facts({1, 2, 3}, 0);
  x.voters[node_id{2}].problem = voter_problem::replica_missing;
  x.voters[node_id{3}] = silent_for(40);
  expect(x, false,
         "2 of 3 members are needed; node 3 has been silent for 40 s, node 2 has no replica of the "
         "group yet.",
         "Start node 3 again, or check in 'caucus status' that node 2 can reach a majority of the "
         "catalog's voters.");
}

TEST_CASE("if all missing nodes are needed, all are to be started") {
  auto x = facts({1, 2, 3, 4, 5}, 0);
  x.voters[node_id{3}] = silent_for(200);
  x.voters[node_id{4}] = silent_for(8000);
  x.voters[node_id{5}] = silent_for(200'000);
  x.voters[node_id{2}].problem = voter_problem::group_not_open;
  expect(
    x, false,
    "3 of 5 members are needed; node 3 has been silent for 3 min, node 4 has been silent for "
    "2 h, node 5 has been silent for 2 days, node 2 hasn't opened the group.",
    "Start nodes 3, 4 and 5 again, and start a program on node 2 that opens the group. If they "
    "run, check the network of node 1. "
      + lost);
}

TEST_CASE("nodes that are cut off together don't claim that the others are dead") {
  auto x = facts({1, 2, 3, 4, 5}, 0);
  for (const uint64_t id : {3U, 4U, 5U})
    x.voters[node_id{id}] = silent_for(40);
  expect(x, false, "3 of 5 members are needed; nodes 3, 4 and 5 have been silent for 40 s.",
         "Start node 3, 4 or 5 again. If they run, check the network of node 1. " + lost);
  x.voters[node_id{5}].problem = voter_problem::disk_full; // Then no majority can go on anywhere.
  CHECK(assess_availability(x).next_step.find("network") == std::string::npos);
}

TEST_CASE("one more loss would be too much, or wouldn't") {
  auto x = facts({1, 2, 3}, 1);
  x.voters[node_id{3}] = silent_for(40);
  expect(x, true,
         "Node 1 leads, but node 3 has been silent for 40 s. One more loss would be too much.",
         "Start node 3 again. If it is lost for good, replace it.");
  x.members.voters = nodes({1, 2, 3, 4, 5});
  expect(x, true,
         "Node 1 leads, but node 3 has been silent for 40 s. One more loss would do no harm.",
         "Start node 3 again. If it is lost for good, replace it.");
}

TEST_CASE("a node that was added and can't vote yet is waited for, not added again") {
  auto x = facts({1, 2}, 1);
  x.members.staging = x.members.learners = nodes({3});
  expect(x, true, "Node 1 leads, and all voters are well.",
         "Wait until node 3 can vote. If that takes long, see 'caucus status'.");
}

TEST_CASE("groups that can't lose a node although all are well say so") {
  expect(facts({1}, 1), true, "Node 1 leads and is the only voter: the group needs it.",
         "Add two voters if the group has to survive the loss of a node.");
  expect(facts({1, 2}, 2), true,
         "Node 2 leads, and all voters are well, but one loss would be too much.", "Add a voter.");
}

TEST_CASE("a group with a majority and no leader is electing one") {
  auto x = facts({1, 2, 3}, 0);
  x.voters[node_id{3}] = silent_for(1);
  const auto told = assess_availability(x);
  CHECK_FALSE(told.is_available);
  CHECK(told.explanation
        == "The group has no leader at the moment. Enough voters are there to elect one.");
  x.leaderless_reason = "no majority of the voters is here; node 2 began with an empty directory";
  CHECK(assess_availability(x).explanation
        == "The group has no leader: no majority of the voters is here; node 2 began with an empty "
           "directory.");
}

TEST_CASE("a node that is cut off while the others go on is what is wrong, not the group") {
  auto x = facts({1, 2, 3}, 2);
  x.voters[node_id{1}].problem = voter_problem::cut_off;
  expect(x, true,
         "Node 2 leads, but node 1 doesn't reach the leader. One more loss would be too much.",
         "Check the network of node 1.");
}

TEST_CASE("who isn't a member says so, and still tells how the group is") {
  auto x = facts({2, 3, 4}, 3);
  CHECK(assess_availability(x).is_available);
  CHECK(assess_availability(x).explanation
        == "Node 3 leads, and all 3 voters are well. Node 1 isn't a member.");
  x.members.learners = nodes({1});
  CHECK(assess_availability(x).explanation == "Node 3 leads, and all 3 voters are well.");
}

TEST_CASE("who knows no members yet says that") {
  expect(facts({}, 0), false, "Node 1 doesn't know yet who the group's members are.",
         "Add it to the group, or start the members that know it.");
}

TEST_CASE("voters without a readable snapshot count only for a leader that has its state") {
  auto x = facts({1, 2, 3}, 2);
  x.voters[node_id{1}] = x.voters[node_id{3}] = {.problem = voter_problem::lost_state};
  CHECK(assess_availability(x).is_available);
  CHECK(assess_availability(x).explanation
        == "Node 2 leads, but nodes 1 and 3 have no readable snapshot. One more loss would be too "
           "much.");
  x.leader = node_id{3};
  CHECK_FALSE(assess_availability(x).is_available);
}

TEST_CASE("a replica that has stopped on the asked node is told with its reason") {
  const std::string thrown = "the state machine threw at entry 17: no such item";
  auto x = facts({1, 2, 3}, 2);
  x.voters[node_id{1}] = {.problem = voter_problem::stopped,
                          .fault = {errc::machine_failed, true, thrown}};
  expect(x, true,
         "Node 2 leads, but the group has stopped on node 1: the state machine threw at entry 17: "
         "no such item. One more loss would be too much.",
         "Start a corrected program on node 1, or leave out the command: see "
         "docs/how-to/repair-a-group.md.");
  x.leader = {};
  x.voters[node_id{2}] = x.voters[node_id{3}] = x.voters[node_id{1}];
  CHECK(
    assess_availability(x).explanation
    == "2 of 3 members are needed; the group has stopped on nodes 1, 2 and 3: the state machine "
       "threw at entry 17: no such item.");
}

TEST_CASE("the advice for a stopped replica follows from its code, whatever its text says") {
  const auto advice_for = [](errc code) {
    auto x = facts({1, 2, 3}, 2);
    x.voters[node_id{1}] = {.problem = voter_problem::stopped,
                            .fault = {code, false, "the state machine threw at entry 17"}};
    return assess_availability(x).next_step;
  };
  CHECK(advice_for(errc::no_space) == "Make room on the disk of node 1.");
  CHECK(advice_for(errc::io_failed).starts_with("Check the disk of node 1"));
  CHECK(advice_for(errc::wal_corrupt).starts_with("Repair the replica on node 1"));
  CHECK(advice_for(errc::history_differs).starts_with("Keep a copy of the data directory"));
  CHECK(advice_for(errc::machine_failed) == "Remove the cause and restart node 1.");
}

TEST_CASE("while members are replaced both halves need their majority") {
  auto x = facts({3, 4, 5}, 3);
  x.members.outgoing = nodes({1, 2, 3});
  x.voters[node_id{4}] = silent_for(40);
  x.voters[node_id{5}] = silent_for(40);
  expect(x, false,
         "2 of the 3 new members are needed while members are replaced; nodes 4 and 5 have been "
         "silent for 40 s.",
         "Start node 4 or 5 again. " + lost);
  x.voters[node_id{1}] = x.voters[node_id{2}] = silent_for(7);
  CHECK(assess_availability(x).explanation
        == "2 of the 3 new members are needed, and 2 of the 3 old members are needed while members "
           "are replaced; nodes 1 and 2 have been silent for 7 s, nodes 4 and 5 have been silent "
           "for 40 s.");
  x.voters.clear();
  CHECK(assess_availability(x).is_available);
}

TEST_CASE("learners don't count") {
  auto x = facts({1, 2, 3}, 1);
  x.members.learners = nodes({4, 5});
  x.members.staging = nodes({5});
  x.voters[node_id{4}] = x.voters[node_id{5}] = silent_for(40);
  expect(x, true, "Node 1 leads, and all 3 voters are well.", "");
  x.voters[node_id{2}] = x.voters[node_id{3}] = silent_for(40);
  CHECK(assess_availability(x).explanation
        == "2 of 3 voters are needed; nodes 2 and 3 have been silent for 40 s.");
}

TEST_CASE("a node that began empty has no vote until there is a leader") {
  auto x = facts({1, 2, 3}, 0);
  x.voters[node_id{2}].problem = voter_problem::lost_data;
  x.voters[node_id{3}] = silent_for(40);
  CHECK(assess_availability(x).explanation
        == "2 of 3 members are needed; node 3 has been silent for 40 s, node 2 has lost its data "
           "and has no vote yet.");
  CHECK(
    assess_availability(x).next_step.starts_with("Start node 3 again, or go on without the data"));
}

TEST_CASE("a leader whose state machine doesn't get on serves nobody") {
  auto x = facts({1, 2, 3}, 2);
  x.is_leader_busy = true;
  expect(x, false, "Node 2 leads, but its state machine doesn't answer: a command takes too long.",
         "If the leader's log names a workflow, follow its advice. Otherwise find out what the "
         "handler waits for. Until then, let another node lead. If it never "
         "returns, see 'caucus skip'.");
}

TEST_CASE("reasons from programs are cut between characters and have one line") {
  auto x = facts({1}, 0);
  std::string reason = "the state machine threw:\n";
  for (int i = 0; i < 500; ++i)
    reason += "ä";
  x.voters[node_id{1}] = {.problem = voter_problem::stopped,
                          .fault = {errc::machine_failed, false, reason}};
  const auto why = assess_availability(x).explanation;
  CHECK(why.size() < 400);
  CHECK(why.find('\n') == std::string::npos);
  CHECK(why.ends_with("ä…."));
}

} // namespace caucus::testing
