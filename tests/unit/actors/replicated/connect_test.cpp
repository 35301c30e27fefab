// Handles of programs without a node, on whole nodes in virtual time: all that `caucus::connect`
// does but the connecting itself, to published actors and by the nodes' own port alike.

#include "caucus/payload.hpp"
#include "tests/support/distant_program.hpp"

#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>
#include <doctest/doctest.h>

#include <numeric>

using namespace account_example;
using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

struct watcher {
  std::shared_ptr<size_t> downs = std::make_shared<size_t>(0);
  caf::actor self;

  watcher(caf::actor_system& system, const account_actor& who) {
    self = system.spawn(
      [](caf::event_based_actor* me, const caf::actor_addr& watched,
         std::shared_ptr<size_t> count) -> caf::behavior {
        me->set_down_handler([=](const caf::down_msg&) { ++*count; });
        me->monitor(watched);
        return {[](caf::unit_t) {}};
      },
      who.address(), downs);
  }
  ~watcher() { caf::anon_send_exit(self, caf::exit_reason::user_shutdown); }
};

} // namespace

TEST_CASE_TEMPLATE("a connected handle does commands and queries, each sender's in order", Way,
                   published, by_port) {
  distant_program x{Way::value};
  x.connect();
  x.there.ask(x.alice, deposit_atom_v, int64_t{100});
  x.there.ask(x.alice, withdraw_atom_v, int64_t{1000});
  x.there.ask(x.alice, withdraw_atom_v, int64_t{30});
  x.there.ask(x.alice, balance_atom_v);
  REQUIRE(x.there.hears(4));
  CHECK(x.told().values == std::vector<int64_t>{100, 70, 70});
  REQUIRE(x.told().errors.size() == 1);
  CHECK(x.told().errors[0] == caf::sec::invalid_argument);
}

TEST_CASE_TEMPLATE("a connected handle goes on elsewhere when its node crashes, each command once",
                   Way, published, by_port) {
  distant_program x{Way::value};
  x.begin();
  constexpr int64_t asked = 1000;
  for (int64_t i = 1; i < asked; ++i)
    x.there.ask(x.alice, deposit_atom_v, int64_t{1});
  while (x.told().values.size() < 100)
    REQUIRE(x.there.nodes.step());
  REQUIRE(x.told().values.size() < asked); // The others are under way.
  x.crash(1);
  REQUIRE(x.there.hears(asked));
  CHECK(x.told().errors.empty());
  std::vector<int64_t> in_order(asked);
  std::iota(in_order.begin(), in_order.end(), 1);
  CHECK(x.told().values == in_order);
}

TEST_CASE("a connected handle uses no session of the cluster before the one that has begun anew") {
  distant_program x{way::by_port};
  const auto second = x.put_gate_before(2);
  const auto third = x.put_gate_before(3);
  x.begin();
  const auto go_on = [&](uint16_t without, int64_t expected) {
    x.dialler->crash(without);
    x.there.ask(x.alice, deposit_atom_v, int64_t{1});
    REQUIRE(x.there.hears(static_cast<size_t>(expected)));
    CHECK(x.told().values.back() == expected);
  };
  go_on(1, 2);
  CHECK(second->opened_sessions == 0);
  x.founding = 2;
  go_on(2, 3);
  CHECK(third->opened_sessions == 1);
}

TEST_CASE_TEMPLATE("a connected handle leaves a node that is silent, or cut off from the others",
                   Way, published, by_port) {
  distant_program x{Way::value};
  SUBCASE("silent") { x.put_gate_before(1)->refuses = errc::none; }
  SUBCASE("cut off") { x.put_gate_before(1)->refuses = errc::no_leader; }
  x.begin();
  x.there.ask(x.alice, balance_atom_v);
  REQUIRE(x.there.hears(2));
  CHECK(x.told().values == std::vector<int64_t>{1, 1});
}

TEST_CASE("a connected handle whose connection is swallowed goes on elsewhere within 3 s") {
  distant_program x{way::by_port};
  x.begin();
  x.dialler->lines.back().second->swallows = true;
  x.there.ask(x.alice, deposit_atom_v, int64_t{1});
  x.there.ask(x.alice, balance_atom_v);
  REQUIRE(x.there.nodes.run_until([&] { return x.told().values.size() == 3; }, 3s));
  CHECK(x.told().values == std::vector<int64_t>{1, 2, 2});
}

TEST_CASE_TEMPLATE("a connected handle waits for a machine that takes its time", Way, published,
                   by_port) {
  distant_program x{Way::value};
  const auto slow = x.put_gate_before(1);
  const auto other = x.put_gate_before(2);
  x.begin();
  slow->holds_queries = true;
  x.there.ask(x.alice, balance_atom_v);
  x.there.nodes.advance(8s);
  CHECK(x.told().values.size() == 1);
  caf::anon_send(x.doors[1], caf::ok_atom{});
  REQUIRE(x.there.hears(2));
  CHECK(x.told().errors.empty());
  CHECK(slow->queries == 1);
  CHECK(other->queries == 0);
}

TEST_CASE("who asks for more than a node can send hears so at once") {
  distant_program x{way::by_port};
  const auto first = x.put_gate_before(1);
  x.begin();
  first->loses_replies = true;
  x.there.ask(x.alice, balance_atom_v);
  REQUIRE(x.there.nodes.run_until([&] { return x.told().errors.size() == 1; }, 100ms));
  CHECK(to_string(x.told().errors[0]).find("too long") != std::string::npos);
  CHECK(first->queries == 1);
}

TEST_CASE("a command that a node can't read is refused, and those beside it are not its concern") {
  distant_program x{way::published};
  x.begin();
  const auto deposit = payload_of<account_actor>(deposit_atom_v, int64_t{5});
  const auto bad = shared_bytes::copy_of(deposit.view().substr(0, 7));
  std::vector<outcome> told;
  auto asker = x.there.nodes.system().spawn(
    [](caf::event_based_actor* self, const caf::actor& to, command_batch what,
       std::vector<outcome>* into) {
      self->request(to, caf::infinite, std::move(what)).then([=](std::vector<outcome>& all) {
        *into = std::move(all);
      });
    },
    x.doors[1], command_batch{{{.payload = deposit}, {.payload = bad}}}, &told);
  REQUIRE(x.there.nodes.run_until([&] { return !told.empty(); }));
  REQUIRE(told.size() == 2);
  CHECK(told[0].reason == errc::proposal_dropped);
  CHECK(told[1].reason == errc::invalid_proposal);
  CHECK(told[1].kind == outcome_kind::not_executed);
}

TEST_CASE_TEMPLATE("a connected handle leaves a node at once that says it can't go on", Way,
                   published, by_port) {
  distant_program x{Way::value};
  x.there.ask(1, balance_atom_v); // There is a leader.
  REQUIRE(x.there.hears(1));
  SUBCASE("quarantined") { x.put_gate_before(1)->refuses = errc::stopping; }
  SUBCASE("removed") { x.put_gate_before(1)->refuses = errc::not_member; }
  SUBCASE("full") { x.put_gate_before(1)->refuses = errc::storage_full; }
  x.connect();
  x.there.ask(x.alice, deposit_atom_v, int64_t{1});
  REQUIRE(x.there.nodes.run_until([&] { return x.told().values.size() == 2; }, 500ms));
}

TEST_CASE_TEMPLATE("a connected handle leaves a node that has stopped", Way, published, by_port) {
  distant_program x{Way::value};
  x.begin();
  x.there.nodes.stop(1);
  x.there.ask(x.alice, deposit_atom_v, int64_t{1});
  REQUIRE(x.there.hears(2));
  CHECK(x.told().values == std::vector<int64_t>{1, 2});
}

TEST_CASE_TEMPLATE("who asks where nobody is hears in time that nothing was executed", Way,
                   published, by_port) {
  distant_program x{Way::value};
  x.doors.clear();
  x.connect(3s);
  x.there.ask(x.alice, deposit_atom_v, int64_t{1});
  x.there.ask(x.alice, balance_atom_v);
  REQUIRE(x.there.nodes.run_until([&] { return x.told().errors.size() == 2; }, 3100ms));
  for (const auto& error : x.told().errors)
    CHECK(is_not_executed(error));
}

#if CAUCUS_CAF_VERSION < 1800 // Later, what one system of a process knows all do.
TEST_CASE("a system that can't connect says at once what it lacks") {
  const auto what_it_lacks = [](caf::actor_system_config& config) {
    caf::actor_system system{config};
    const auto account = connect<account_actor>(system, {"127.0.0.1:1"});
    std::string told;
    caf::scoped_actor self{system};
    self->request(account, 5s, balance_atom_v)
      .receive([](int64_t) {}, [&](const caf::error& why) { told = render(system, why); });
    return told;
  };
  caf::actor_system_config without_network;
  setup(without_network);
  CHECK(what_it_lacks(without_network).find("caf::io::middleman") != std::string::npos);
  caf::actor_system_config without_messages;
  spelling::load<caf::io::middleman>(without_messages);
  CHECK(what_it_lacks(without_messages).find("caucus::setup") != std::string::npos);
}
#endif

TEST_CASE_TEMPLATE("who asks a node that keeps silent hears in time that nobody knows", Way,
                   published, by_port) {
  distant_program x{Way::value};
  x.put_gate_before(1)->refuses = errc::none;
  x.doors.erase(2);
  x.doors.erase(3);
  x.connect(3s);
  x.there.ask(x.alice, deposit_atom_v, int64_t{1});
  REQUIRE(x.there.nodes.run_until([&] { return x.told().errors.size() == 1; }, 3100ms));
  CHECK(is_unknown(x.told().errors[0]));
}

TEST_CASE_TEMPLATE("what too many ask of a connected handle is refused", Way, published, by_port) {
  distant_program x{Way::value};
  x.doors.clear();
  x.connect(3s);
  const auto most = node_options{}.waiting_commands_max;
  for (uint64_t i = 0; i < most + 10; ++i)
    caf::anon_send(x.alice, deposit_atom_v, int64_t{1});
  x.there.ask(x.alice, deposit_atom_v, int64_t{1});
  x.there.nodes.settle();
  REQUIRE(x.told().errors.size() == 1);
  CHECK(is_not_executed(x.told().errors[0]));
}

TEST_CASE_TEMPLATE("monitoring a connected handle is monitoring the actor, not its node", Way,
                   published, by_port) {
  distant_program x{Way::value};
  x.begin();
  const watcher of_actor{x.there.nodes.system(), x.alice};
  const watcher of_node{x.there.nodes.system(), x.there.alice[1]};
  x.there.nodes.settle();
  x.crash(1);
  x.there.ask(x.alice, deposit_atom_v, int64_t{1});
  REQUIRE(x.there.hears(2));
  CHECK(*of_node.downs == 1);
  CHECK(*of_actor.downs == 0);
  x.alice = nullptr;
  CHECK(x.there.nodes.run_until([&] { return *of_actor.downs == 1; }));
}

TEST_CASE_TEMPLATE(
  "one replica that has stopped isn't the actor's end, though others are out of reach", Way,
  published, by_port) {
  distant_program x{Way::value};
  x.put_gate_before(1);
  x.begin();
  const watcher of_actor{x.there.nodes.system(), x.alice};
  const auto second = x.doors[2];
  x.doors.erase(2);
  x.doors.erase(3);
  caf::anon_send(x.doors[1], caf::make_error(caf::sec::runtime_error));
  x.there.nodes.advance(5s);
  CHECK(*of_actor.downs == 0);
  x.doors[2] = second;
  x.there.ask(x.alice, balance_atom_v);
  REQUIRE(x.there.hears(2));
  CHECK(x.told().errors.empty());
}

TEST_CASE_TEMPLATE("whoever monitors an actor hears that a command has stopped it", Way, published,
                   by_port) {
  distant_program x{Way::value};
  x.begin();
  // The command goes through node 1. Only that node and the leader learn that it is committed.
  const auto group =
    *x.there.nodes.node_of(2).groups().create_group("alice", [] { return nullptr; });
  caf::anon_send(group, transfer_leadership{.target = 2});
  REQUIRE(x.there.nodes.run_until([&] { return x.there.nodes.status(group).role == "leader"; }));
  const watcher here{x.there.nodes.system(), x.there.alice[1]};
  const watcher there{x.there.nodes.system(), x.there.alice[2]};
  const auto quick = reading(x.there.alice[1], consistency::local);
  const watcher of_second{x.there.nodes.system(), quick};
  const watcher from_outside{x.there.nodes.system(), x.alice};
  x.there.nodes.settle();
  x.there.ask(x.alice, break_atom_v);
  CHECK(x.there.nodes.run_until([&] { return *here.downs + *there.downs == 2; }));
  CHECK(*of_second.downs == 1);
  CHECK(x.there.nodes.run_until([&] { return *from_outside.downs == 1; }));
  x.there.ask(1, balance_atom_v);
  REQUIRE(x.there.nodes.run_until([&] { return !x.told().errors.empty(); }));
  CHECK(to_string(x.told().errors.back()).find("out of order") != std::string::npos);
  const auto before = x.told().errors.size();
  x.there.ask(x.alice, balance_atom_v); // From outside both take as long as they are patient.
  REQUIRE(x.there.nodes.run_until([&] { return x.told().errors.size() == before + 2; }, 21s));
  CHECK(to_string(x.told().errors.back()).find("out of order") != std::string::npos);
}

TEST_CASE("a second handle for each request leaves nothing behind") {
  distant_program x{way::published};
  auto second = reading(x.there.alice[1], consistency::local);
  const auto left = caf::actor_cast<caf::weak_actor_ptr>(second);
  CHECK(left->weak_refs == 3); // Its own, the first handle's, and this one.
  second = nullptr;
  CHECK(left->weak_refs == 1);
}

TEST_CASE_TEMPLATE(
  "what was sent is executed though the connected handle is gone, and its session closed", Way,
  published, by_port) {
  distant_program x{Way::value};
  const auto gate = x.put_gate_before(1);
  x.connect();
  caf::anon_send(x.alice, deposit_atom_v, int64_t{5});
  x.alice = nullptr;
  REQUIRE(x.there.nodes.run_until([&] { return gate->closed_sessions == 1; }));
  x.there.ask(2, balance_atom_v);
  REQUIRE(x.there.hears(1));
  CHECK(x.told().values == std::vector<int64_t>{5});
}

TEST_CASE_TEMPLATE("a connected handle that was idle for long closes its session when it goes", Way,
                   published, by_port) {
  distant_program x{Way::value};
  const auto gate = x.put_gate_before(1);
  x.begin();
  x.there.nodes.advance(11s); // Longer than its patience: no timer refers to it any more.
  x.alice = nullptr;
  CHECK(x.there.nodes.run_until([&] { return gate->closed_sessions == 1; }));
}

} // namespace caucus::testing
