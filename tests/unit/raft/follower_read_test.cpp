#include "tests/support/changing_cluster.hpp"

namespace caucus::test {

namespace {

bool reads_without_heartbeats(core_cluster& x, uint64_t at) {
  x.hold = [](const auto& packet) { return std::holds_alternative<raft::heartbeat>(packet.body); };
  const auto request = x.read(at);
  x.settle();
  return x.read_at(request).has_value();
}

} // namespace

TEST_SUITE("raft/core: reads that their asker confirms") {
  TEST_CASE("of three voters, a follower gets the read index and the commit in one round trip") {
    auto x = group_of({1, 2, 3});
    x.propose(1);
    x.settle();
    REQUIRE(x.status(2).commit < x.status(1).commit);
    CHECK(reads_without_heartbeats(x, 2));
    CHECK(x.status(2).commit == x.status(1).commit);
  }

  TEST_CASE("an asker that makes no majority with the leader confirms nothing") {
    auto four = group_of({1, 2, 3, 4});
    CHECK_FALSE(reads_without_heartbeats(four, 2));
    auto with_learner = group_of({1, 2, 3}, {}, {4});
    CHECK_FALSE(reads_without_heartbeats(with_learner, 4));
  }

  TEST_CASE("a follower that has forgotten a later term doesn't confirm the old leader") {
    auto x = group_of({1, 2, 3});
    x.isolate(1);
    x.elect(2);
    x.propose(2);
    x.settle();
    x.wipe(3);
    x.restart(3);
    x.heal();
    x.isolate(2);
    x.tick(1);
    x.settle();
    REQUIRE(x.status(3).leader == node_id{1});
    CHECK_FALSE(reads_without_heartbeats(x, 3));
  }
}

} // namespace caucus::test
