#include "tests/support/changing_cluster.hpp"
#include "tests/support/sleepy.hpp"

namespace caucus::test {

namespace {

/// The follower finds the port of node 1 closed.
void lose_first_leader(core_cluster& x, uint64_t follower) {
  x.step(follower, raft::peer_unreachable{node_id{1}});
  x.step(follower, raft::peer_gone{node_id{1}});
  x.settle();
}

void kill_first_leader(core_cluster& x) {
  x.crash(1);
  for (const auto id : x.ids())
    lose_first_leader(x, id);
}

} // namespace

TEST_SUITE("raft/core: succession") {
  TEST_CASE("a successor leads without a tick, whoever learns first or has the longer log") {
    for (const uint64_t first : {2U, 3U})
      for (const uint64_t behind : {0U, 2U, 3U}) {
        CAPTURE(first);
        CAPTURE(behind);
        auto x = group_of({1, 2, 3});
        const auto term = x.status(1).term;
        x.cut(1, behind);
        x.propose(1);
        x.settle();
        x.crash(1);
        lose_first_leader(x, first);
        CHECK(x.leader() == 0);
        lose_first_leader(x, 5 - first);
        REQUIRE(x.leader() != 0);
        CHECK(x.leader() != behind);
        CHECK(x.status(x.leader()).term == term + 1);
      }
  }

  TEST_CASE("the successors of sleeping groups are spread over all voters") {
    std::map<uint64_t, int> led;
    for (uint64_t group = 1; group <= 100; ++group) {
      auto options = sleepy();
      options.group = group_id{group};
      auto x = group_of({1, 2, 3, 4, 5}, {}, {}, options);
      pass_time(x, 20);
      REQUIRE(x.status(2).is_asleep);
      kill_first_leader(x);
      ++led[x.leader()];
    }
    CHECK(led[0] == 0);
    for (const uint64_t id : {2U, 3U, 4U, 5U})
      CHECK(led[id] >= 12);
  }

  TEST_CASE("a dead successor costs two ticks") {
    for (const uint64_t dead : {2U, 3U, 4U, 5U}) {
      auto x = group_of({1, 2, 3, 4, 5});
      x.crash(dead);
      kill_first_leader(x);
      pass_time(x, 2);
      CHECK(x.leader() != 0);
    }
  }

  TEST_CASE("pre-votes of links that fail one after the other don't add up") {
    for (const uint64_t cut_off : {2U, 3U, 4U, 5U}) {
      auto x = group_of({1, 2, 3, 4, 5});
      const auto term = x.status(1).term;
      for (uint64_t round = 0; round < 20; ++round) {
        const auto flapping = 2 + round % 4;
        x.cut(1, cut_off);
        lose_first_leader(x, cut_off);
        lose_first_leader(x, flapping);
        pass_time(x, 1);
      }
      CHECK(x.status(cut_off).term == term);
      CHECK(x.leader() == 1);
    }
  }

  TEST_CASE("evidence doesn't shorten a promise for a lease") {
    auto x = group_of({1, 2, 3}, {}, {}, {.lease = true});
    pass_time(x, 2);
    kill_first_leader(x);
    pass_time(x, 9);
    CHECK(x.leader() == 0);
    pass_time(x, 3);
    CHECK(x.leader() != 0);
  }

  TEST_CASE("without pre-votes, evidence starts no election") {
    auto x = group_of({1, 2, 3}, {}, {}, {.pre_vote = false});
    kill_first_leader(x);
    CHECK(x.status(2).leader == node_id{1});
    CHECK(x.status(3).leader == node_id{1});
  }
}

} // namespace caucus::test
