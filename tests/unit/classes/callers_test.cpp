#include "caucus/testing.hpp"
#include "tests/unit/classes/purse.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace class_tests {

TEST_CASE("a typed CAF actor gets results and refusals without declaring type ids") {
  caucus::testing::cluster cluster;
  cluster.offer_actors<purse>();
  const auto alice =
    caucus::reading(cluster.node(2).actor<purse>("alice"), caucus::consistency::session);
  notes heard;
  using caller_actor = caucus::one_way_actor<caf::ok_atom>;
  const auto caller = cluster.system().spawn(
    [&](caller_actor::pointer self, int) -> caller_actor::behavior_type {
      const auto on_error = [&](const caf::error& why) {
        heard.push_back(caucus::refusal_of(why).value_or(caucus::refusal{}).code);
      };
      alice.request<&purse::note>(self, 20s, "hello")
        .await([&] { heard.emplace_back("noted"); }, on_error);
      alice.request<&purse::pay>(self, caf::infinite, "bob", 1).then([](int64_t) {}, on_error);
      alice.request<&purse::show>(self, 20s).then(
        [&](statement& x) { heard.push_back(x.lines.at(0)); }, on_error);
      return {[](caf::ok_atom) {}};
    },
    0);
  cluster.run_until([&] { return heard.size() == 3; });
  CHECK(heard == notes{"noted", "low_balance", "hello"});
}

TEST_CASE_FIXTURE(purses, "the messages of one thread keep their order") {
  notes sent;
  for (int i = 0; i < 100; ++i)
    actor("alice").send<&purse::note>(sent.emplace_back(std::to_string(i)));
  CHECK(show(actor("alice")).lines == sent);
}

TEST_CASE_FIXTURE(purses,
                  "a caller learns that a message wasn't executed, or that this is unknown") {
  CHECK(actor("").call<&purse::add>(1).is_not_executed());
  CHECK_THROWS_AS(caucus::actor_ref<purse>{}.call<&purse::add>(1), std::logic_error);
  const auto leader = cluster.leader("own");
  const auto own = actor("own", leader);
  CHECK(own.call<&purse::add>(1) == 1);
  for (const uint64_t id : {1U, 2U, 3U})
    if (id != leader)
      cluster.silence(id, leader);
  CHECK(own.call<&purse::add>(1).is_unknown());
}

TEST_CASE_FIXTURE(purses,
                  "a subscription to a class gets refusals and values until it is cancelled") {
  const auto alice = actor("alice");
  notes heard;
  auto updates = alice.subscribe<&purse::show>([&](const caucus::response<statement>& x) {
    heard.push_back(x ? std::to_string(x->cents) : x.code());
    CHECK_THROWS_AS(alice.call<&purse::add>(1), std::logic_error);
  });
  cluster.advance(5s);
  alice.call<&purse::add>(5);
  cluster.advance(1s);
  updates.cancel();
  alice.call<&purse::add>(5);
  cluster.advance(1s);
  CHECK(heard == notes{"not_found", "5"});
}

TEST_CASE_FIXTURE(purses, "a callback gets a response that comes before or after it is given") {
  const auto future = actor("alice").send<&purse::add>(5);
  int64_t sum = 0;
  const auto add_up = [&](const caucus::response<int64_t>& x) { sum += *x; };
  future.then(add_up);
  CHECK(future.wait() == 5);
  future.then(add_up);
  cluster.advance(1s);
  CHECK(sum == 10);
}

TEST_CASE_FIXTURE(purses, "a subscription ends with its node") {
  const auto updates = actor("own").subscribe<&purse::show>([](const auto&) {});
  cluster.advance(5s);
  CHECK_FALSE(updates.has_ended());
  cluster.stop(1);
  CHECK(cluster.run_until([&] { return updates.has_ended(); }));
}

TEST_CASE("commands that a cut-off leader has taken go on as soon as it is back") {
  simulated_cluster cluster;
  cluster.spawn_replicated<purse>("own");
  const auto leader = cluster.leader("own");
  const auto own = cluster.group<purse>("own", leader);
  REQUIRE(own.call<&purse::add>(0));
  cluster.cut({leader});
  caucus::future_response<int64_t> last = own.send<&purse::add>(1);
  for (int i = 1; i < 100; ++i)
    last = own.send<&purse::add>(1);
  cluster.advance(4s);
  cluster.heal();
  CHECK(cluster.run_until([&] { return last.is_ready(); }, 3s));
  CHECK(last.wait() == 100);
}

} // namespace class_tests
