// What several clients of a replicated actor see while its nodes crash and lose each other, judged
// by the checker of the simulator.

#include "apps/sim/history/checker.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

#include <algorithm>

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

using sim::history::action;
using sim::history::operation;
using verdict = enum sim::history::verdict;

using register_actor =
  interface<caf::result<int64_t>(caf::put_atom, int64_t), caf::result<int64_t>(caf::get_atom)>;

auto make_register() {
  return replicated<register_actor, int64_t>()
    .command([](int64_t& x, caf::put_atom, int64_t to) { return std::exchange(x, to); })
    .query([](const int64_t& x, caf::get_atom) { return x; });
}

/// Nodes, clients that each have one operation under way, and what they saw.
struct recorded_run {
  virtual_cluster nodes;
  rng random;
  consistency how;
  std::map<uint64_t, register_actor> handles;
  std::vector<operation> history;
  int64_t moments = 0; ///< Calls and returns so far: they happen one after the other.
  int64_t next_value = 0;
  size_t under_way = 0;

  recorded_run(uint64_t seed, consistency reads)
    : nodes{{.seed = seed, .adjust = [](node_options& x) { x.lease = true; }}},
      random{rng::mix(seed)},
      how{reads} {
    nodes.start_all();
    for (uint64_t id = 1; id <= 3; ++id)
      open(id);
  }
  ~recorded_run() {
    nodes.network().heal_all();
    handles.clear();
  }
  void open(uint64_t id) {
    handles[id] =
      reading(caf::actor_cast<register_actor>(
                nodes.node_of(id).groups().open_replicated("register", make_register().table())),
              how);
  }

  /// On a node of the client's choice.
  void call(uint32_t client) {
    if (handles.empty())
      return;
    auto on = handles.begin();
    std::advance(on, static_cast<std::ptrdiff_t>(random.below(handles.size())));
    const bool writes = random.chance(50);
    const auto at = history.size();
    history.push_back({.client = client,
                       .what = {.kind = writes ? action::kind::put : action::kind::get,
                                .argument = writes ? ++next_value : 0},
                       .called = ++moments});
    ++under_way;
    nodes.system().spawn(
      [](caf::event_based_actor* self, recorded_run* of, size_t position,
         const register_actor& whom) {
        const auto told = [=](int64_t value) {
          --of->under_way;
          of->history[position].returned = ++of->moments;
          of->history[position].told = {value, true};
        };
        const auto failed = [=](const caf::error& why) {
          --of->under_way;
          if (is_not_executed(why)) // As if it had never been called.
            of->history[position].client = nobody;
        };
        const auto& what = of->history[position].what;
        if (what.kind == action::kind::put)
          self->request(whom, caf::infinite, caf::put_atom{}, what.argument).then(told, failed);
        else
          self->request(whom, caf::infinite, caf::get_atom{}).then(told, failed);
      },
      this, at, on->second);
  }

  void disturb() {
    const auto id = 1 + random.below(3);
    const auto other = id % 3 + 1;
    switch (random.below(5)) {
      case 0:
        if (handles.size() == 3) { // A majority has to be left.
          handles.erase(id);
          nodes.crash(id);
        }
        break;
      case 1:
        for (uint64_t gone = 1; gone <= 3; ++gone)
          if (!nodes.is_running(gone)) {
            REQUIRE(nodes.start(gone).ok());
            open(gone);
          }
        break;
      case 2: nodes.network().cut(node_id{id}, node_id{other}); break;
      case 3: // Alone: perhaps the leader, who doesn't know it yet.
        nodes.network().cut(node_id{id}, node_id{other});
        nodes.network().cut(node_id{id}, node_id{other % 3 + 1});
        break;
      default: nodes.network().heal_all();
    }
  }

  sim::history::judgement run(size_t operations) {
    while (history.size() < operations) {
      if (random.chance(5))
        disturb();
      if (under_way < 5)
        call(static_cast<uint32_t>(history.size()));
      for (auto steps = random.below(40); steps > 0; --steps)
        nodes.step();
      if (random.chance(20))
        nodes.advance(std::chrono::milliseconds{random.below(300)});
    }
    nodes.network().heal_all();
    nodes.run_until([&] { return under_way == 0; }, 60s);
    std::erase_if(history, [](const operation& x) {
      return x.client == nobody || (x.is_open() && x.what.kind == action::kind::get);
    });
    return check(history);
  }

  static constexpr uint32_t nobody = UINT32_MAX;
};

} // namespace

TEST_CASE("under crashes and partitions all that clients see is linearizable, by lease, too") {
  size_t answered = 0;
  for (uint64_t seed = 1; seed <= 40; ++seed)
    for (const auto how : {consistency::linearizable, consistency::lease}) {
      CAPTURE(seed);
      CAPTURE(static_cast<int>(how));
      recorded_run x{seed, how};
      const auto found = x.run(200);
      CAPTURE(found.why);
      REQUIRE(found.verdict == verdict::linearizable);
      answered += static_cast<size_t>(std::count_if(x.history.begin(), x.history.end(),
                                                    [](auto& one) { return !one.is_open(); }));
    }
  CHECK(answered > 40 * 2 * 100);
}

TEST_CASE("who reads what a replica has sees old values under the same faults") {
  size_t stale = 0;
  for (uint64_t seed = 1; seed <= 10; ++seed)
    stale += recorded_run{seed, consistency::local}.run(200).verdict == verdict::not_linearizable;
  CHECK(stale > 5);
}

TEST_CASE(
  "a query of this session sees what it has written, one of a bounded age waits if it must") {
  virtual_cluster nodes{{}};
  nodes.start_all();
  std::map<uint64_t, register_actor> handles;
  for (uint64_t id = 1; id <= 3; ++id)
    handles[id] = caf::actor_cast<register_actor>(
      nodes.node_of(id).groups().open_replicated("register", make_register().table()));
  std::vector<int64_t> told;
  const auto asker = nodes.system().spawn(
    [](caf::event_based_actor* self, std::vector<int64_t>* into) -> caf::behavior {
      return {[=](const caf::actor& whom, caf::message what) {
        self->request(whom, caf::infinite, std::move(what))
          .then([=](int64_t x) { into->push_back(x); }, [](const caf::error&) {});
      }};
    },
    &told);
  const auto ask = [&](const register_actor& whom, auto... what) {
    caf::anon_send(asker, caf::actor_cast<caf::actor>(whom), caf::make_message(what...));
  };
  const auto session = reading(handles[1], consistency::session);
  for (int64_t i = 1; i <= 20; ++i) {
    ask(session, caf::put_atom{}, i);
    ask(session, caf::get_atom{});
  }
  REQUIRE(nodes.run_until([&] { return told.size() == 40; }));
  for (size_t i = 0; i < 20; ++i)
    CHECK(std::count(told.begin(), told.end(), static_cast<int64_t>(i + 1)) >= 1);
  CHECK(told.back() == 20);
  // Alone it goes on answering what was confirmed lately, and nothing older.
  told.clear();
  ask(handles[1], caf::get_atom{});
  REQUIRE(nodes.run_until([&] { return told.size() == 1; }));
  nodes.network().cut(node_id{1}, node_id{2});
  nodes.network().cut(node_id{1}, node_id{3});
  const auto young = reading(handles[1], consistency::bounded, 1000ms);
  ask(young, caf::get_atom{});
  REQUIRE(nodes.run_until([&] { return told.size() == 2; }, 100ms));
  SUBCASE("time passes") { nodes.advance(2s); }
  SUBCASE("C-03 time passes while the machine is suspended") { nodes.suspend(2s); }
  ask(young, caf::get_atom{});
  nodes.advance(2s);
  CHECK(told.size() == 2);
  nodes.network().heal_all();
  CHECK(nodes.run_until([&] { return told.size() == 3; }));
  caf::anon_send_exit(asker, caf::exit_reason::user_shutdown);
  nodes.settle();
}

} // namespace caucus::testing
