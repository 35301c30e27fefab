// Replicated actors as their users see them: ordinary handles, on whole nodes in virtual time.

#include "tests/support/bank.hpp"

#include <doctest/doctest.h>

#include <numeric>

using namespace account_example;
using namespace std::chrono_literals;

namespace caucus::testing {

TEST_CASE("a replicated actor answers on any node, and waits while nobody leads") {
  bank x;
  x.ask(1, deposit_atom_v, int64_t{100}); // No leader was elected yet.
  REQUIRE(x.hears(1));
  x.ask(2, withdraw_atom_v, int64_t{30});
  REQUIRE(x.hears(2));
  x.ask(3, balance_atom_v);
  REQUIRE(x.hears(3));
  CHECK(x.told->values == std::vector<int64_t>{100, 70, 70});
}

TEST_CASE("what one sender asks is executed in its order, once each, across its leader's crash") {
  bank x;
  x.ask(1, deposit_atom_v, int64_t{1});
  REQUIRE(x.hears(1));
  const auto leader = x.leader();
  const auto other = leader % 3 + 1;
  constexpr int64_t asked = 1000;
  for (int64_t i = 1; i < asked; ++i)
    x.ask(other, deposit_atom_v, int64_t{1});
  while (x.told->values.size() < 100)
    REQUIRE(x.nodes.step());
  REQUIRE(x.told->values.size() < asked); // The others are under way.
  x.alice.erase(leader);
  x.nodes.crash(leader);
  REQUIRE(x.hears(asked));
  CHECK(x.told->errors.empty());
  std::vector<int64_t> in_order(asked);
  std::iota(in_order.begin(), in_order.end(), 1);
  CHECK(x.told->values == in_order);
}

TEST_CASE("a handler that throws stops its actor alone, and who asks hears why") {
  bank x;
  x.ask(1, break_atom_v);
  REQUIRE(x.hears(1));
  x.ask(1, deposit_atom_v, int64_t{1});
  REQUIRE(x.hears(2));
  REQUIRE(x.told->errors.size() == 2);
  CHECK(is_not_executed(x.told->errors[1]));
  CHECK(caf::to_string(x.told->errors[1]).find("out of order") != std::string::npos);
  CHECK(x.nodes.status(1).fault.empty()); // Of the other group.
}

TEST_CASE("a node that stops first does what its replicated actors have accepted") {
  bank x;
  x.ask(1, deposit_atom_v, int64_t{1});
  REQUIRE(x.hears(1));
  constexpr size_t asked = 1000;
  for (size_t i = 1; i < asked; ++i)
    x.ask(2, deposit_atom_v, int64_t{1});
  x.nodes.settle();
  x.nodes.stop(2);
  REQUIRE(x.hears(asked));
  CHECK(x.told->errors.empty());
  CHECK(x.told->values.back() == asked);
}

TEST_CASE("who asks on a node that is no member hears at once what to do") {
  virtual_cluster nodes{{.nodes = 4, .adjust = [](node_options& x) {
                           x.join = x.id == node_id{4};
                           if (!x.join)
                             x.members.erase(node_id{4});
                         }}};
  nodes.start_all();
  const auto outside = caf::actor_cast<account_actor>(
    nodes.node_of(4).groups().open_replicated("alice", make_account().table()));
  std::vector<std::string> refused;
  const auto note = [&](const caf::error& why) {
    CHECK(is_not_executed(why));
    refused.push_back(render(nodes.system(), why));
  };
  nodes.system().spawn(
    [&](caf::event_based_actor* self, const account_actor& whom) {
      self->request(whom, caf::infinite, deposit_atom_v, int64_t{1}).then([](int64_t) {}, note);
      self->request(whom, caf::infinite, balance_atom_v).then([](int64_t) {}, note);
    },
    outside);
  REQUIRE(nodes.run_until([&] { return refused.size() == 2; }, 100ms));
  for (const auto& why : refused)
    CHECK(why.find("node 4 is no member of the group yet: ask another node (a handle of "
                   "caucus::connect does), or add this one")
          != std::string::npos);
}

TEST_CASE("a name that an actor of another type has is refused") {
  bank x;
  using other = interface<caf::result<int64_t>(balance_atom)>;
  const auto type =
    replicated<other, int64_t>().query([](const int64_t& state, balance_atom) { return state; });
  const auto refused = caf::actor_cast<account_actor>(
    x.nodes.node_of(1).groups().open_replicated("alice", type.table()));
  x.ask(refused, balance_atom_v);
  REQUIRE(x.hears(1));
  REQUIRE(x.told->errors.size() == 1);
  CHECK(caf::to_string(x.told->errors[0]).find("of another type") != std::string::npos);
  x.ask(1, balance_atom_v);
  CHECK(x.hears(2));
  CHECK(x.told->values == std::vector<int64_t>{0});
}

namespace {

struct shy {
  int64_t count = 0;

  [[nodiscard]] std::string describe() const { throw std::runtime_error{"ask \"later\""}; }
};

template <class F>
auto inspect(F& f, shy& x) {
  return f(x.count);
}

} // namespace

TEST_CASE("a state that throws when it is to say how it is stops nobody") {
  using asked = interface<caf::result<int64_t>(balance_atom)>;
  const auto type =
    replicated<asked, shy>().query([](const shy& x, balance_atom) { return x.count; });
  virtual_cluster nodes{{}};
  nodes.start_all();
  for (uint64_t id = 1; id <= 3; ++id)
    nodes.node_of(id).groups().open_replicated("shy", type.table());
  const auto group = nodes.node_of(1).groups().create_group("shy", [] { return nullptr; });
  REQUIRE(group);
  const auto told = nodes.status(*group);
  CHECK(told.fault.empty());
  CHECK(told.machine == R"({"error":"describe() threw: ask \"later\""})");
}

#if CAUCUS_CAF_VERSION < 10000 // Later, actors can't be composed.
TEST_CASE("a composed actor gets the result, and the asker that one's") {
  bank x;
  auto doubled = x.nodes.system().spawn(
    [](caf::event_based_actor*, int) -> caf::behavior { return {[](int64_t n) { return 2 * n; }}; },
    0);
  const auto both = doubled * caf::actor_cast<caf::actor>(x.alice[1]);
  caf::anon_send(x.sender, both, caf::make_message(deposit_atom_v, int64_t{21}));
  caf::anon_send(x.sender, both, caf::make_message(withdraw_atom_v, int64_t{99}));
  REQUIRE(x.hears(2));
  CHECK(x.told->values == std::vector<int64_t>{42});
  REQUIRE(x.told->errors.size() == 1);
  CHECK(x.told->errors[0] == caf::sec::invalid_argument); // The actor's own.
  caf::anon_send_exit(doubled, caf::exit_reason::user_shutdown);
}
#endif

TEST_CASE("a message that an actor has no handler for is refused as one, not as if it were gone") {
  bank x;
  x.ask(1, std::string{"what is this?"});
  REQUIRE(x.hears(1));
  REQUIRE(x.told->errors.size() == 1);
  CHECK(x.told->errors[0] == caf::sec::unexpected_message);
}

TEST_CASE("after its node's stop a handle answers that it is stopped") {
  bank x;
  x.ask(1, deposit_atom_v, int64_t{1});
  REQUIRE(x.hears(1));
  x.nodes.stop(1);
  x.ask(1, deposit_atom_v, int64_t{1});
  REQUIRE(x.hears(2));
  REQUIRE(x.told->errors.size() == 1);
  CHECK(is_not_executed(x.told->errors[0]));
}

} // namespace caucus::testing
