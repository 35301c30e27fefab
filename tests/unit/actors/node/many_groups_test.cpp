// What shows only with many groups at once, on real threads and sockets.

#include "tests/support/live_cluster.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

machine_factory make_tally() {
  return [] { return std::make_unique<tally_machine>(); };
}

/// Whether `left` sinks to 0. How fast it sinks is the machine's business: this gives up only when
/// it hasn't been lower for a minute.
bool comes_to_nothing(const std::function<size_t()>& left) {
  auto least = left();
  while (least > 0)
    if (!live_cluster::wait_until([&] { return left() < least; }, 60s))
      return false;
    else
      least = left();
  return true;
}

} // namespace

TEST_CASE("a thousand groups of three new nodes settle, sleep, and answer") {
  constexpr size_t groups = 1000;
  caf::actor_system_config config;
  setup(config);
  caf::actor_system system{config};
  live_cluster cluster{system, 3, make_tally()};
  cluster.start_all();
  std::vector<group_actor> handles;
  for (size_t i = 0; i < groups; ++i)
    for (uint64_t id = 1; id <= 3; ++id) {
      auto opened = cluster.node_of(id).create_group("one-of-" + std::to_string(i), make_tally());
      REQUIRE(opened.ok());
      if (i % 3 == id - 1) // Each node is asked for a third of them, whoever leads.
        handles.push_back(*std::move(opened));
    }
  const auto awake = [&] {
    size_t all = 0;
    for (uint64_t id = 1; id <= 3; ++id)
      all += cluster.node_of(id).counters().awake_groups;
    return all;
  };
  // Only who leads, or follows a leader, sleeps; and each group's three only together.
  REQUIRE(comes_to_nothing(awake));

  // Asked again who wasn't executed: with all of them waking at once some may lose their leader,
  // and refuse until there is a new one.
  caf::scoped_actor self{system};
  const auto ask = [&](const group_actor& group) {
    return self->request(group, 60s, command{.payload = shared_bytes::copy_of("x")});
  };
  const auto unanswered = [&] {
    std::vector<decltype(ask(handles.front()))> asked;
    for (const auto& handle : handles)
      asked.push_back(ask(handle));
    std::vector<group_actor> again;
    for (size_t i = 0; i < asked.size(); ++i)
      asked[i].receive(
        [&](const outcome& x) {
          if (x.kind != outcome_kind::committed)
            again.push_back(handles[i]);
        },
        [&](const caf::error&) { again.push_back(handles[i]); });
    handles = std::move(again);
    return handles.size();
  };
  CHECK(comes_to_nothing(unanswered));
  CHECK(comes_to_nothing(awake));
}

} // namespace caucus::testing
