// The tests that docs/how-to/test-an-actor.md, docs/how-to/upgrade-your-program.md and
// docs/other-ways/own-actors.md show.

#include <caucus/options.hpp>

#include "counter.hpp"

#include <caucus/simulated_cluster.hpp>
#include <doctest/doctest.h>

TEST_CASE("a named counter survives a power failure") {
  caucus::testing::simulated_cluster cluster{{.nodes = 3, .seed = 7}};
  cluster.offer_actors<counter>({.shards = 4});
  const auto on = [&](uint64_t node) { return cluster.actor<counter>("index", node); };
  CHECK(on(1).call<&counter::add>(5) == 5);

  cluster.crash(1);
  CHECK(on(2).call<&counter::add>(1) == 6);
  cluster.start(1);
  CHECK(on(1).call<&counter::get>() == 6); // A restarted node needs a new handle.
}

TEST_CASE("the counter loses nothing during a network partition") {
  caucus::testing::simulated_cluster cluster{{.nodes = 3, .seed = 7}};
  cluster.spawn_replicated<counter>("total");
  const auto on = [&](uint64_t node) { return cluster.group<counter>("total", node); };
  CHECK(on(1).call<&counter::add>(5) == 5);

  cluster.cut({1}, {2, 3});
  auto pending = on(1).send<&counter::add>(1); // Doesn't wait for the answer.
  CHECK(on(2).call<&counter::add>(10) == 15);
  CHECK_FALSE(pending.is_ready()); // One node of three can't commit.

  cluster.heal();
  CHECK(on(1).call<&counter::get>() == 16);
}

namespace v2 {

struct counter {
  int64_t count = 0;
  int64_t additions = 0;

  int64_t add(int64_t n) {
    ++additions;
    return count += n;
  }
  int64_t get() const { return count; }
  void reset() { count = 0; }

  static void define(caucus::kind<counter>& kind) {
    kind.name("counter");
    kind.field<&counter::count>("count");
    kind.field<&counter::additions>("additions").since(2);
    kind.message<&counter::add>("add").expose();
    kind.message<&counter::get>("get").expose();
    kind.message<&counter::reset>("reset");
  }
};

} // namespace v2

TEST_CASE("the counter's second version runs beside the first, and can be rolled back") {
  const auto compare_often = [](caucus::node_options& options) { options.compare_entries = 10; };
  caucus::testing::simulated_cluster cluster{{.nodes = 4, .adjust = compare_often}};
  cluster.spawn_replicated<counter>("total");
  CHECK(cluster.group<counter>("total").call<&counter::add>(5) == 5);

  cluster.spawn_replicated<v2::counter>("total");
  cluster.stop(1);
  cluster.start(1); // The other nodes still run the first version.
  const auto upgraded = cluster.group<v2::counter>("total");
  CHECK(upgraded.call<&v2::counter::add>(1) == 6);
  CHECK(upgraded.call<&v2::counter::reset>().is_not_executed()); // A new message.

  cluster.spawn_replicated<counter>("total"); // Roll node 1 back, on an empty disk.
  cluster.stop(1);
  cluster.wipe(1);
  cluster.start(1);
  const auto total = cluster.group<counter>("total");
  CHECK(cluster.run_until([&] { return total.call<&counter::get>() == 6; }));
}

TEST_CASE("the named counter's second version runs beside the first") {
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<counter>({.shards = 1});
  CHECK(cluster.actor<counter>("index").call<&counter::add>(5) == 5);

  cluster.offer_actors<v2::counter>({.shards = 1});
  cluster.stop(1);
  cluster.start(1); // The other nodes still run the first version.
  const auto upgraded = cluster.actor<v2::counter>("index");
  CHECK(upgraded.call<&v2::counter::add>(1) == 6);
  CHECK(upgraded.call<&v2::counter::reset>().is_not_executed()); // A new message.
}
