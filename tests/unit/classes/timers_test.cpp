#include "tests/unit/classes/purse.hpp"

namespace class_tests {

TEST_CASE_FIXTURE(purses, "setting a timer's name again replaces it, for that actor only") {
  for (const auto* name : {"alice", "bob", "carol", "own"}) {
    actor(name).call<&purse::remind>(10s, "first");
    actor(name).call<&purse::remind>(20s, name);
  }
  actor("carol").call<&purse::silence>();
  cluster.jump(30s);
  for (const auto* name : {"alice", "bob", "own"})
    CHECK(show(actor(name)).lines == notes{name});
  CHECK(show(actor("carol")).lines.empty());
}

TEST_CASE("a timer repeats through snapshots and restarts") {
  simulated_cluster cluster{{.adjust = strict().adjust}};
  cluster.offer_actors<purse>();
  const auto alice = [&] { return cluster.actor<purse>("alice"); };
  REQUIRE(alice().call<&purse::repeat>(10s));
  cluster.advance(302s);
  CHECK(show(alice()).cents == 30);
  crash_all(cluster);
  cluster.advance(23s);
  CHECK(show(alice()).cents == 32);
  alice().call<&purse::silence>();
  cluster.advance(20s);
  CHECK(show(alice()).cents == 32);
}

TEST_CASE_FIXTURE(purses, "a repeating timer outlasts a refusal, and can cancel itself") {
  for (const auto* name : {"alice", "own"}) {
    actor(name).call<&purse::add>(-5);
    actor(name).call<&purse::repeat>(10s);
    cluster.jump(35s);
    CHECK(actor(name).call<&purse::add>(1003) == 998);
    cluster.jump(100s);
    CHECK(show(actor(name)).cents == 1000);
  }
}

TEST_CASE_FIXTURE(purses, "a timer comes once for all periods that it has missed") {
  actor("alice").call<&purse::repeat>(20s);
  cluster.cut({1});
  cluster.cut({2});
  cluster.advance(101s);
  cluster.heal();
  cluster.advance(10s);
  CHECK(show(actor("alice")).cents == 1);
}

TEST_CASE_FIXTURE(purses,
                  "an erased actor's timer doesn't repeat, and the longest period never ends") {
  actor("alice").call<&purse::repeat>(1s);
  actor("alice").call<&purse::close>();
  actor("bob").call<&purse::repeat>(std::chrono::seconds::max());
  cluster.advance(5s);
  CHECK(actor("alice").call<&purse::show>().code() == "not_found");
  CHECK(show(actor("bob")).cents == 0);
}

TEST_CASE_FIXTURE(purses, "a daily timer comes at its time of day") {
  actor("alice").call<&purse::wake_at>(6h + 30min);
  actor("own").call<&purse::wake_at>(-1h);
  cluster.jump(72h);
  CHECK(show(actor("alice")).lines == notes(3, "390"));
  CHECK(show(actor("own")).lines == notes(3, "1380"));
}

} // namespace class_tests
