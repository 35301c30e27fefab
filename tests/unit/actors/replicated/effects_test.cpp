// What a replicated actor asks for outside happens: after the commit, in order, whoever leads.

#include "caucus/payload.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <numeric>
#include <set>

CAUCUS_BEGIN_LOCAL_MESSAGES(effects_test, 600)
CAF_ADD_ATOM(effects_test, effects_messages, sell_atom, "sell")
CAF_ADD_ATOM(effects_test, effects_messages, remind_atom, "remind")
CAF_ADD_ATOM(effects_test, effects_messages, forget_atom, "forget")
CAF_ADD_ATOM(effects_test, effects_messages, guard_atom, "guard")
CAF_ADD_ATOM(effects_test, effects_messages, ring_atom, "ring")
CAF_ADD_ATOM(effects_test, effects_messages, rings_atom, "rings")
CAF_ADD_ATOM(effects_test, effects_messages, sold_atom, "sold")
CAF_ADD_TYPE_ID(effects_test, (std::vector<int64_t>))
CAUCUS_END_LOCAL_MESSAGES(effects_test)

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

using namespace effects_messages;

/// As an actor system's registry has it.
auto registered_name(const char* name) {
#if CAUCUS_CAF_VERSION < 1800
  return caf::atom_from_string(name);
#else
  return std::string{name};
#endif
}

struct shop {
  uint64_t reminder = 0;
  std::vector<int64_t> rings;
};

template <class F>
auto inspect(F& f, shop& x) {
  return f(x.reminder, x.rings);
}

using shop_actor =
  interface<caf::result<uint64_t>(sell_atom), caf::result<void>(remind_atom, int64_t),
            caf::result<void>(forget_atom), caf::result<void>(guard_atom, std::string, int64_t),
            caf::result<void>(ring_atom, int64_t), caf::result<std::vector<int64_t>>(rings_atom)>;

auto make_shop() {
  return replicated<shop_actor, shop>()
    .command(
      [](shop&, effects& out, sell_atom) { return out.send("till", sold_atom{}, out.next_id()); })
    .command([](shop& x, effects& out, remind_atom, int64_t what) {
      x.reminder = out.after(1s, ring_atom{}, what);
    })
    .command([](shop& x, effects& out, forget_atom) { out.cancel(x.reminder); })
    .command([](shop&, effects& out, guard_atom, std::string who, int64_t what) {
      out.watch(std::move(who), ring_atom{}, what);
    })
    .command([](shop& x, ring_atom, int64_t what) { x.rings.push_back(what); })
    .query([](const shop& x, rings_atom) { return x.rings; });
}

/// Three nodes with a shop, and in their common actor system an actor that it tells of each sale.
struct street {
  virtual_cluster nodes;
  std::map<uint64_t, shop_actor> shops;
  std::shared_ptr<std::vector<uint64_t>> till = std::make_shared<std::vector<uint64_t>>();
  std::shared_ptr<std::vector<uint64_t>> receipts = std::make_shared<std::vector<uint64_t>>();
  std::shared_ptr<std::vector<int64_t>> rings = std::make_shared<std::vector<int64_t>>();
  size_t answers = 0;
  caf::actor seller;

  explicit street(uint64_t seed = 1) : nodes{{.seed = seed}} {
    nodes.start_all();
    for (uint64_t id = 1; id <= 3; ++id)
      open(id);
    const auto cashier = nodes.system().spawn(
      [](caf::event_based_actor*, const std::shared_ptr<std::vector<uint64_t>>& told)
        -> caf::behavior { return {[=](sold_atom, uint64_t id) { told->push_back(id); }}; },
      till);
    put("till", cashier);
    seller = nodes.system().spawn(
      [](caf::event_based_actor* self, street* of) -> caf::behavior {
        return {[=](const caf::actor& to, caf::message what) {
          self->request(to, caf::infinite, std::move(what))
            .then([=](uint64_t id) { of->receipts->push_back(id); },
                  [=](const caf::error&) { ++of->answers; });
        }};
      },
      this);
  }
  ~street() {
    end("till");
    caf::anon_send_exit(seller, caf::exit_reason::user_shutdown);
    nodes.settle();
  }
  void put(const char* name, const caf::actor& who) {
    nodes.system().registry().put(registered_name(name),
                                  caf::actor_cast<caf::strong_actor_ptr>(who));
  }
  void end(const char* name) {
    auto& registry = nodes.system().registry();
    const auto known_as = registered_name(name);
    if (auto who = registry.get<caf::strong_actor_ptr>(known_as))
      caf::anon_send_exit(caf::actor_cast<caf::actor>(who), caf::exit_reason::user_shutdown);
    registry.erase(known_as);
  }
  void open(uint64_t id) {
    shops[id] = caf::actor_cast<shop_actor>(
      nodes.node_of(id).groups().open_replicated("shop", make_shop().table()));
  }
  template <class... Ts>
  void ask(uint64_t id, Ts... xs) {
    caf::anon_send(seller, caf::actor_cast<caf::actor>(shops[id]), caf::make_message(xs...));
  }
  group_actor group(uint64_t id) { // It is there: no machine is made.
    return *nodes.node_of(id).groups().create_group("shop", [] { return nullptr; });
  }
  uint64_t leader() {
    uint64_t found = 0;
    nodes.run_until([&] {
      for (const auto& [id, handle] : shops)
        if (nodes.status(group(id)).role == "leader")
          found = id;
      return found != 0;
    });
    return found;
  }
  std::vector<int64_t> rung() {
    const auto told = std::make_shared<std::vector<int64_t>>();
    const auto asker = nodes.system().spawn(
      [](caf::event_based_actor* self, const shop_actor& shop,
         const std::shared_ptr<std::vector<int64_t>>& into) {
        self->request(shop, caf::infinite, rings_atom{})
          .then([=](const std::vector<int64_t>& x) { *into = x; }, [](const caf::error&) {});
      },
      shops.begin()->second, told);
    nodes.advance(200ms);
    return *told;
  }
};

std::vector<uint64_t> first_occurrences(const std::vector<uint64_t>& all) {
  std::vector<uint64_t> first;
  for (const auto id : all)
    if (std::find(first.begin(), first.end(), id) == first.end())
      first.push_back(id);
  return first;
}

} // namespace

TEST_CASE("an effect reaches its actor after the commit, and once if nothing fails") {
  street x;
  for (int i = 0; i < 100; ++i)
    x.ask(1, sell_atom{});
  REQUIRE(x.nodes.run_until([&] { return x.till->size() == 100 && x.receipts->size() == 100; }));
  CHECK(*x.till == *x.receipts);
  x.nodes.advance(5s);
  CHECK(x.till->size() == 100);
}

TEST_CASE(
  "killed 100 times before an effect and 100 times before its mark, leaders have each happen, the "
  "first times in order") {
  street x;
  const auto happened = [&] { return std::set<uint64_t>(x.till->begin(), x.till->end()).size(); };
  uint64_t sold = 0;
  size_t before_effects = 0; // A command was answered whose effect had not happened,
  size_t before_marks = 0;   // or one had happened that the group didn't know of.
  rng random{7};
  for (int crashes = 0; before_effects < 100 || before_marks < 100; ++crashes) {
    REQUIRE(crashes < 1000);
    const auto leader = x.leader();
    REQUIRE(leader != 0);
    const auto other = leader % 3 + 1;
    for (int i = 0; i < 5; ++i, ++sold)
      x.ask(other, sell_atom{});
    // Somewhere between the first commit and the last one's mark that it has arrived.
    const auto wanted = x.till->size() + random.below(5);
    while (x.till->size() < wanted)
      REQUIRE((x.nodes.step() || (x.nodes.advance(5ms), true)));
    for (auto steps = random.below(60); steps > 0; --steps)
      x.nodes.step();
    before_effects += x.receipts->size() > happened() ? 1 : 0;
    const auto again = x.till->size() - happened();
    x.shops.erase(leader);
    x.nodes.crash(leader);
    REQUIRE(x.nodes.run_until([&] { return x.receipts->size() == sold && happened() == sold; }));
    before_marks += x.till->size() - happened() > again ? 1 : 0;
    REQUIRE(x.nodes.start(leader).ok());
    x.open(leader);
  }
  std::vector<uint64_t> all(sold);
  std::iota(all.begin(), all.end(), 1);
  CHECK(first_occurrences(*x.till) == all); // None of what wasn't committed: ids have no gap.
  MESSAGE("before effects: ", before_effects, ", before marks: ", before_marks);
}

TEST_CASE("a command comes back after its time, once, also from another leader, unless cancelled") {
  street x;
  REQUIRE(x.leader() != 0);
  x.ask(1, remind_atom{}, int64_t{1});
  x.ask(1, forget_atom{});
  x.ask(1, remind_atom{}, int64_t{2});
  x.nodes.advance(500ms);
  CHECK(x.rung().empty());
  const auto leader = x.leader();
  x.shops.erase(leader);
  x.nodes.crash(leader);
  x.nodes.advance(5s);
  CHECK(x.rung() == std::vector<int64_t>{2});
}

TEST_CASE("who watches an actor hears once that it is gone, or was never there") {
  street x;
  x.ask(1, guard_atom{}, std::string{"till"}, int64_t{1});
  x.nodes.advance(3s);
  CHECK(x.rung().empty());
  x.end("till");
  x.nodes.advance(3s);
  CHECK(x.rung() == std::vector<int64_t>{1});
  x.ask(1, guard_atom{}, std::string{"nobody"}, int64_t{2});
  x.nodes.advance(3s);
  CHECK(x.rung() == std::vector<int64_t>{1, 2});
}

TEST_CASE("another actor at a watched one's address isn't that one, also for the next leader") {
  street x;
  const auto idle = [](caf::event_based_actor*, int) -> caf::behavior {
    return {[](sold_atom, uint64_t) {}};
  };
  auto first = x.nodes.system().spawn(idle, 0);
  x.nodes.publish("shop:1", caf::actor_cast<caf::strong_actor_ptr>(first));
  x.ask(1, guard_atom{}, std::string{"shop:1"}, int64_t{1});
  x.nodes.advance(3s);
  CHECK(x.rung().empty());
  const auto leader = x.leader();
  x.shops.erase(leader);
  x.nodes.crash(leader); // Nobody watches it when it ends.
  auto second = x.nodes.system().spawn(idle, 0);
  x.nodes.publish("shop:1", caf::actor_cast<caf::strong_actor_ptr>(second));
  caf::anon_send_exit(first, caf::exit_reason::kill);
  x.nodes.advance(5s);
  CHECK(x.rung() == std::vector<int64_t>{1});
  x.nodes.publish("shop:1", nullptr);
  caf::anon_send_exit(second, caf::exit_reason::user_shutdown);
}

TEST_CASE("a receiver that refuses for now has its messages in order all the same") {
  street x;
  std::vector<uint64_t> taken;
  auto moody = x.nodes.system().spawn(
    [](caf::event_based_actor*, std::vector<uint64_t>* of) -> caf::behavior {
      return {[of, asked = 0](sold_atom, uint64_t id) mutable -> caf::result<void> {
        if (++asked % 3 != 0)
          return make_response_error(asked % 3 == 1 ? errc::no_leader : errc::machine_busy,
                                     "not now");
        of->push_back(id);
        return caf::unit;
      }};
    },
    &taken);
  x.end("till");
  x.put("till", moody);
  for (int i = 0; i < 20; ++i)
    x.ask(1, sell_atom{});
  REQUIRE(x.nodes.run_until([&] { return taken.size() == 20; }));
  CHECK(std::is_sorted(taken.begin(), taken.end()));
}

TEST_CASE("a receiver that is busy now and then loses nothing, however far apart") {
  street x;
  std::vector<uint64_t> taken;
  auto busy = x.nodes.system().spawn(
    [](caf::event_based_actor*, std::vector<uint64_t>* of) -> caf::behavior {
      return {[of, asked = 0](sold_atom, uint64_t id) mutable -> caf::result<int64_t> {
        if (++asked % 2 == 1)
          return make_response_error(errc::machine_busy, "not now");
        of->push_back(id);
        return int64_t{1};
      }};
    },
    &taken);
  x.end("till");
  x.put("till", busy);
  for (int i = 0; i < 3; ++i) {
    x.ask(1, sell_atom{});
    x.nodes.advance(15s); // More than `proposal-timeout-ms`.
  }
  CHECK(taken == std::vector<uint64_t>{1, 2, 3});
}

TEST_CASE("a name in the registry means whoever has it now") {
  street x;
  x.ask(1, sell_atom{});
  REQUIRE(x.nodes.run_until([&] { return x.till->size() == 1; }));
  const auto first =
    x.nodes.system().registry().get<caf::strong_actor_ptr>(registered_name("till"));
  const auto told = std::make_shared<std::vector<uint64_t>>();
  const auto second = x.nodes.system().spawn(
    [](caf::event_based_actor*, const std::shared_ptr<std::vector<uint64_t>>& into)
      -> caf::behavior { return {[=](sold_atom, uint64_t id) { into->push_back(id); }}; },
    told);
  x.nodes.system().registry().erase(registered_name("till"));
  x.put("till", second);
  x.ask(1, sell_atom{});
  CHECK(x.nodes.run_until([&] { return told->size() == 1; }));
  CHECK(x.till->size() == 1);
  caf::anon_send_exit(caf::actor_cast<caf::actor>(first), caf::exit_reason::user_shutdown);
}

TEST_CASE("who hears of commands hears a replicated actor's own, also those whose time has come") {
  street x;
  std::vector<std::string> heard;
  const command_listener listener = x.nodes.system().spawn(
    [](command_listener::pointer,
       std::vector<std::string>* into) -> command_listener::behavior_type {
      return {[=](const commands_executed& told) -> caf::result<void> {
        for (const auto& one : told.commands)
          into->emplace_back(one.payload.view());
        return caf::unit;
      }};
    },
    &heard);
  caf::anon_send(x.group(1), listener);
  x.nodes.settle();
  x.ask(1, sell_atom{}); // And then that it has arrived.
  x.ask(1, remind_atom{}, int64_t{7});
  x.nodes.advance(5s);
  REQUIRE(heard.size() == 3);
  CHECK(heard[1] == payload_of<shop_actor>(remind_atom{}, int64_t{7}).view());
  CHECK(heard[2] == payload_of<shop_actor>(ring_atom{}, int64_t{7}).view());
  caf::anon_send_exit(listener, caf::exit_reason::user_shutdown);
  x.nodes.settle();
}

TEST_CASE("C-01 a timer takes as long as it says, however clocks are set meanwhile") {
  for (const auto ahead : {std::chrono::hours{24 * 365}, std::chrono::hours{-24 * 365}}) {
    CAPTURE(ahead.count());
    street x;
    x.ask(x.leader(), remind_atom{}, int64_t{1}); // Of a second.
    x.nodes.advance(200ms);
    x.nodes.set_clocks(ahead);
    x.ask(x.leader(), remind_atom{}, int64_t{2});
    CHECK(x.rung().empty()); // Takes 0.2 s.
    x.nodes.advance(300ms);
    CHECK(x.rung().empty());
    x.nodes.advance(400ms);
    CHECK(x.rung() == std::vector<int64_t>{1, 2});
  }
}

TEST_CASE("what an actor never takes is bounded: commands are refused, and go on after it") {
  // The machine alone: nobody takes anything from it.
  const auto table = make_shop().table();
  const auto machine = make_machine(table)();
  const auto asked = caf::make_message(sell_atom{});
  std::string bytes(4, '\0');
  std::memcpy(bytes.data(), &table.find(asked)->id, 4);
  const auto sell = shared_bytes::copy_of(bytes);
  uint64_t index = 0;
  while (machine->apply({index_t{++index}, term_t{1}}, sell))
    REQUIRE(index < 20'000);
  CHECK(index == 10'001);
  CHECK(machine->apply({index_t{++index}, term_t{1}}, sell).reason().code == errc::machine_busy);
}

} // namespace caucus::testing
