#include "base/rng.hpp"
#include "tests/unit/classes/purse.hpp"
#include <algorithm>

namespace class_tests {

TEST_CASE_FIXTURE(purses,
                  "a refusal undoes the state, the messages and the timers of its command") {
  for (const auto* name : {"alice", "own"}) {
    CHECK(actor(name).call<&purse::add>(10) == 10);
    CHECK(actor(name).call<&purse::remind>(5s, "kept"));
    const auto refused = actor(name).call<&purse::pay>("bob", 11);
    CHECK(refused.is_refused());
    CHECK(refused.code() == "low_balance");
    CHECK_THROWS_WITH(*refused, "refused with low_balance: the balance is too low");
    crash_all(cluster);
    cluster.advance(10s);
    CHECK(show(actor(name)).cents == 10);
    CHECK(show(actor(name)).lines == notes{"kept"});
    CHECK(actor("bob").call<&purse::show>().code() == "not_found");
  }
}

TEST_CASE_FIXTURE(purses,
                  "an actor exists from its first accepted command until it erases itself") {
  const auto alice = actor("alice");
  CHECK(alice.call<&purse::pay>("bob", 1).code() == "low_balance");
  CHECK(alice.call<&purse::show>().code() == "not_found");
  alice.call<&purse::note>("hello");
  CHECK((std::ostringstream{} << alice.call<&purse::show>()).str()
        == R"({"cents":"0","lines":["hello"]})");
  alice.call<&purse::close>();
  CHECK(alice.call<&purse::show>().code() == "not_found");
}

TEST_CASE_FIXTURE(purses, "continuations get the result, or the refusal with its code") {
  actor("bob").call<&purse::add>(10);
  actor("alice").call<&purse::collect>("bob", 7);
  actor("alice").call<&purse::collect>("bob", 7);
  cluster.advance(3s);
  CHECK(show(actor("alice")).lines
        == notes{"bob has 3", "bob: low_balance 402 the balance is too low"});
  CHECK(show(actor("alice")).cents == 7);
  CHECK(caucus::classes::unpack("no such kind") == caucus::refusal{"", "no such kind"});
}

TEST_CASE("a class works as a placed group") {
  simulated_cluster cluster;
  cluster.offer<purse>();
  const auto east = cluster.group<purse>("purse/east");
  const auto west = cluster.group<purse>("purse/west", 2);
  CHECK(west.call<&purse::pay>("bob", 1).code() == "low_balance");
  CHECK(east.call<&purse::fund_group>("purse/west"));
  cluster.advance(3s);
  CHECK(show(west).cents == 7);
}

TEST_CASE("a class executes nothing until its group is certain to undo refusals") {
  simulated_cluster cluster;
  cluster.stop(3);
  cluster.spawn_replicated<purse>("own");
  cluster.advance(60s);
  const auto own = cluster.group<purse>("own");
  const auto early = own.call<&purse::pay>("bob", 1);
  CHECK(early.is_not_executed());
  CHECK_MESSAGE(early.message().find("all nodes must be running") != std::string::npos, early);
  cluster.start(3);
  CHECK(own.call<&purse::pay>("bob", 1).code() == "low_balance");
  CHECK(show(own).cents == 0);
}

TEST_CASE("payments and refusals keep the total through crashes and partitions") {
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    caucus::rng random{seed};
    simulated_cluster cluster{strict(seed)};
    cluster.offer_actors<purse>();
    const notes names{"a", "b", "c", "d"};
    for (const auto& name : names)
      REQUIRE(cluster.actor<purse>(name).call<&purse::add>(10));
    std::vector<caucus::future_response<int64_t>> payments;
    for (int round = 0; round < 10; ++round) {
      for (int i = 0; i < 10; ++i)
        payments.push_back(cluster.actor<purse>(names[random.below(4)], 1 + random.below(3))
                             .send<&purse::pay>(names[random.below(4)], random.below(12)));
      cluster.advance(std::chrono::milliseconds{random.below(20)});
      const auto victim = 1 + random.below(3);
      cluster.cut({1 + random.below(3)});
      cluster.crash(victim);
      cluster.advance(std::chrono::milliseconds{random.below(2000)});
      cluster.start(victim);
      cluster.heal();
    }
    cluster.advance(30s);
    int64_t total = 0;
    for (const auto& name : names) {
      const auto cents = show(cluster.actor<purse>(name)).cents;
      CHECK(cents >= 0);
      total += cents;
    }
    CHECK(total == 40);
    CHECK(std::ranges::any_of(payments, [](const auto& x) { return x.wait().ok(); }));
    CHECK(std::ranges::any_of(payments, [](const auto& x) { return x.wait().is_refused(); }));
    CHECK_MESSAGE(cluster.log().find("event=quarantined") == std::string::npos, cluster.log());
  }
}

} // namespace class_tests
