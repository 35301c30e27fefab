// A handler that doesn't come back: nobody else may notice. On real threads.

#include "tests/support/live_cluster.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

CAUCUS_BEGIN_LOCAL_MESSAGES(slow_handler_test, 620)
CAF_ADD_ATOM(slow_handler_test, slow_messages, work_atom, "work")
CAUCUS_END_LOCAL_MESSAGES(slow_handler_test)

namespace caucus::testing {

namespace {

using namespace slow_messages;

using namespace std::chrono_literals;

using worker_actor = interface<caf::result<int64_t>(work_atom)>;

/// Of all replicas in this process; handlers can't capture.
std::atomic<int> at_work{0};
std::atomic<bool> may_end{false};

auto make_worker() {
  return replicated<worker_actor, int64_t>().command([](int64_t& x, work_atom) {
    ++at_work;
    may_end.wait(false);
    return ++x;
  });
}

/// Who leads, as the replica itself knows it: its machine has no time.
group_members members_of(caf::scoped_actor& self, const group_actor& group) {
  group_members told;
  self->request(group, 10s, members_request{})
    .receive([&](group_members& x) { told = std::move(x); }, [](const caf::error&) {});
  return told;
}

/// Three nodes in this process, and on each a replica of an actor whose handler hangs until the
/// end.
struct hanging_cluster {
  template <class Worker>
  explicit hanging_cluster(const Worker& how) {
    at_work = 0;
    may_end = false;
    nodes.start_all();
    leader = nodes.wait_for_leader();
    REQUIRE(leader != 0);
    for (uint64_t id = 1; id <= 3; ++id)
      workers.push_back(nodes.node_of(id).spawn_replicated("worker", how));
  }
  ~hanging_cluster() { let_go(); }

  static void let_go() {
    may_end = true;
    may_end.notify_all();
  }
  group_members members() { return members_of(self, *nodes.node_of(1).group("worker")); }

  struct messages : caf::actor_system_config {
    messages() { setup(*this); }
  } config;
  caf::actor_system system{config};
  live_cluster nodes{system, 3, [] { return std::make_unique<tally_machine>(); }};
  caf::scoped_actor self{system};
  uint64_t leader = 0; ///< Of the cluster's other group.
  std::vector<worker_actor> workers;
};

/// Takes long to copy, as a large state does.
struct large_state {
  large_state() = default;
  large_state(const large_state& from) : changes{from.changes} {
    ++at_work;
    may_end.wait(false);
  }
  large_state& operator=(const large_state&) = delete;
  ~large_state() = default;

  int64_t changes = 0;
};
template <class F>
auto inspect(F& f, large_state& x) {
  return versioned<1>(f, "large_state", field("changes", x.changes));
}

auto make_large() {
  return replicated<worker_actor, large_state>().command(
    [](large_state& x, work_atom) { return ++x.changes; });
}

auto make_quick() {
  return replicated<worker_actor, int64_t>().command([](int64_t& x, work_atom) { return ++x; });
}

int64_t ask(caf::scoped_actor& self, const worker_actor& whom) {
  int64_t answer = 0;
  self->request(whom, 20s, work_atom{})
    .receive([&](int64_t told) { answer = told; }, [](const caf::error&) {});
  return answer;
}

} // namespace

TEST_CASE("while large states are copied for snapshots other actors on their thread are served") {
  hanging_cluster x{make_quick()};
  auto& node = x.nodes.node_of(1);
  std::vector<worker_actor> large;
  for (const auto* name : {"one", "two"}) {
    for (uint64_t id = 2; id <= 3; ++id)
      x.nodes.node_of(id).spawn_replicated(name, make_large());
    large.push_back(node.spawn_replicated(name, make_large()));
    REQUIRE(ask(x.self, large.back()) == 1);
  }
  for (int round = 1; round <= 3; ++round) {
    at_work = 0;
    may_end = false;
    auto first = x.self->request(*node.group("one"), 60s, take_snapshot{});
    auto second = x.self->request(*node.group("two"), 60s, take_snapshot{});
    REQUIRE(live_cluster::wait_until([] { return at_work == 2; })); // Both at the same time.
    auto late = x.self->request(large[0], 60s, work_atom{});
    for (int i = 1; i <= 100; ++i)
      REQUIRE(ask(x.self, x.workers[0]) == 100 * (round - 1) + i);
    CHECK(at_work == 2);
    hanging_cluster::let_go();
    for (auto* made : {&first, &second})
      made->receive([](const outcome& told) { CHECK(told.kind == outcome_kind::committed); },
                    [](const caf::error& broken) { FAIL(to_string(broken)); });
    late.receive([&](int64_t told) { CHECK(told == round + 1); },
                 [](const caf::error& broken) { FAIL(to_string(broken)); });
    CHECK(ask(x.self, large[1]) == round + 1);
  }
}

TEST_CASE("a state that has a snapshot already isn't copied for another") {
  hanging_cluster x{make_quick()};
  hanging_cluster::let_go();
  for (uint64_t id = 2; id <= 3; ++id)
    x.nodes.node_of(id).spawn_replicated("one", make_large());
  const auto one = x.nodes.node_of(1).spawn_replicated("one", make_large());
  REQUIRE(ask(x.self, one) == 1);
  std::set<uint64_t> indexes;
  for (int i = 0; i < 5; ++i)
    x.self->request(*x.nodes.node_of(1).group("one"), 60s, take_snapshot{})
      .receive(
        [&](const outcome& told) {
          CHECK(told.kind == outcome_kind::committed);
          indexes.insert(told.index);
        },
        [](const caf::error& broken) { FAIL(to_string(broken)); });
  CHECK(at_work == static_cast<int>(indexes.size()));
  CHECK(indexes.size() < 5);
}

TEST_CASE("while an actor's handler hangs others are served and no leader changes") {
  hanging_cluster x{make_worker()};
  auto asked = x.self->request(x.workers[0], 60s, work_atom{});
  REQUIRE(live_cluster::wait_until([] { return at_work == 3; })); // On every replica.
  const auto before = x.members();
  CHECK(before.leader != 0);
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < 20; ++i) {
      const auto result = x.nodes.propose(x.leader, "x", 60s);
      REQUIRE(result.has_value());
      CHECK(result->kind == outcome_kind::committed);
    }
    CHECK(x.nodes.passes_election_timeout(*x.nodes.node_of(1).group("worker")));
  }
  const auto after = x.members();
  CHECK(after.term == before.term);
  CHECK(after.leader == before.leader);
  hanging_cluster::let_go();
  int64_t answer = 0;
  asked.receive([&](int64_t told) { answer = told; }, [](const caf::error&) {});
  CHECK(answer == 1);
}

TEST_CASE("a detached actor's handler that hangs delays nobody from the start") {
  hanging_cluster x{make_worker().detached()};
  auto asked = x.self->request(x.workers[0], 60s, work_atom{});
  REQUIRE(live_cluster::wait_until([] { return at_work == 3; }));
  for (int i = 0; i < 20; ++i) {
    const auto result = x.nodes.propose(x.leader, "x", 10s);
    REQUIRE(result.has_value());
    CHECK(result->kind == outcome_kind::committed);
  }
  hanging_cluster::let_go();
  asked.receive([&](int64_t told) { CHECK(told == 1); },
                [](const caf::error& broken) { FAIL(to_string(broken)); });
}

TEST_CASE("while handlers hang groups elect leaders") {
  hanging_cluster x{make_worker()};
  auto asked = x.self->request(x.workers[0], 60s, work_atom{});
  REQUIRE(live_cluster::wait_until([] { return at_work == 3; }));
  for (int round = 0; round < 3; ++round) {
    const auto before = x.members();
    REQUIRE(before.leader != 0);
    x.self->send(*x.nodes.node_of(before.leader).group("worker"), step_down{});
    REQUIRE(live_cluster::wait_until([&] {
      const auto now = x.members();
      return now.term > before.term && now.leader != 0;
    }));
  }
  CHECK(at_work == 3); // They hang still.
  hanging_cluster::let_go();
  int64_t answer = 0;
  asked.receive([&](int64_t told) { answer = told; }, [](const caf::error&) {});
  CHECK(answer == 1);
}

} // namespace caucus::testing
