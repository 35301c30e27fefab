// The tests that docs/how-to/test-an-actor.md and docs/how-to/upgrade-your-program.md show.

#include "counter.hpp"

#include <caucus/testing.hpp>
#include <doctest/doctest.h>

TEST_CASE("the counter loses nothing during a network partition") {
  caucus::testing::cluster nodes{{.nodes = 3, .seed = 7}};
  auto counter = nodes.spawn_replicated("counter", make_counter()); // One handle for each node.
  CHECK(nodes.ask(counter[1], caf::add_atom_v, 5) == 5);

  nodes.cut({1}, {2, 3});
  auto pending = nodes.request(counter[1], caf::add_atom_v, 1); // Doesn't wait for the answer.
  CHECK(nodes.ask(counter[2], caf::add_atom_v, 10) == 15);
  CHECK_FALSE(pending.has_come()); // One node of three can't commit.

  nodes.heal();
  CHECK(nodes.ask(counter[1], caf::get_atom_v) == 16);
}

TEST_CASE("a named counter survives a power failure") {
  caucus::testing::cluster nodes{{.nodes = 3, .seed = 7}};
  nodes.offer_actors("visits", make_counter(), {.shards = 4});
  const auto index_on = [&](uint64_t id) {
    return nodes.node(id).actor<counter_actor>("visits", "/index");
  };
  CHECK(nodes.ask(index_on(1), caf::add_atom_v, 5) == 5);

  nodes.crash(1);
  CHECK(nodes.ask(index_on(2), caf::add_atom_v, 1) == 6);
  nodes.start(1);
  CHECK(nodes.ask(index_on(1), caf::get_atom_v) == 6); // A restarted node needs a new handle.
}

namespace v2 {

struct counter_state {
  int64_t count = 0;
  int64_t additions = 0;
};

template <class F>
auto inspect(F& f, counter_state& state) {
  return caucus::versioned<2>(f, "counter", caucus::field("count", state.count),
                              caucus::since<2>("additions", state.additions));
}

inline auto make_counter() {
  return caucus::replicated<counter_actor, counter_state>()
    .command([](counter_state& state, caf::add_atom, int64_t n) {
      ++state.additions;
      return state.count += n;
    })
    .query([](const counter_state& state, caf::get_atom) { return state.count; });
}

} // namespace v2

TEST_CASE("the counter's second version runs beside the first, and can be rolled back") {
  const auto compare_often = [](caucus::node_options& options) { options.compare_entries = 10; };
  caucus::testing::cluster nodes{{.nodes = 4, .adjust = compare_often}};
  auto counter = nodes.spawn_replicated("counter", make_counter());
  CHECK(nodes.ask(counter[1], caf::add_atom_v, 5) == 5);
  CHECK(nodes.run_until([&] { return nodes.node(1).version("counter") == 1; }));

  counter = nodes.upgrade("counter", v2::make_counter());
  nodes.stop(1);
  nodes.start(1); // The other nodes still run the first version.
  CHECK(nodes.ask(counter[1], caf::add_atom_v, 1) == 6);
  CHECK(nodes.node(1).version("counter") == 1);

  counter = nodes.upgrade("counter", make_counter()); // Roll node 1 back, on an empty disk.
  nodes.stop(1);
  nodes.wipe(1);
  nodes.start(1);
  CHECK(nodes.run_until([&] { return nodes.ask(counter[1], caf::get_atom_v) == 6; }));
}
