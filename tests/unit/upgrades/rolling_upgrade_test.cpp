// A rolling upgrade as a user tests it: with nothing but `caucus::testing`.

#include "tests/support/shop.hpp"

#include <caucus/testing.hpp>
#include <doctest/doctest.h>

namespace shops {

using namespace std::chrono_literals;

TEST_SUITE_BEGIN("upgrades/rolling");

namespace {

/// Nodes with the named actors `shop`, and one shop of their own.
class shop_cluster {
public:
  shop_cluster(uint64_t count, uint64_t seed, const std::set<uint64_t>& deferring = {})
    : nodes{{.nodes = count,
             .seed = seed,
             .adjust =
               [deferring](caucus::node_options& x) {
                 x.defer_upgrades = deferring.contains(x.id.value());
                 x.snapshot_entries = 10;
                 x.snapshot_interval_ms = 100;
                 x.compare_entries = 7;
               }}},
      count_{count} {
    nodes.offer_actors("shop", make_first(), {.shards = 4});
    nodes.spawn_replicated("main", make_first());
    order_on_all();
  }

  void restart(uint64_t id, bool is_new, bool loses_disk = false) {
    nodes.stop(id);
    if (loses_disk)
      nodes.wipe(id);
    deploy(id, is_new);
    nodes.start(id);
    nodes.advance(loses_disk ? 8s : 0s);
  }
  void deploy(uint64_t id, bool is_new) {
    is_new_[id] = is_new;
    const auto install = [this](const auto& program) {
      nodes.offer_actors("shop", program, {.shards = 4});
      nodes.upgrade("main", program);
    };
    is_new ? install(make_second()) : install(make_first());
  }

  /// Each node sends all that the first release can, as its own program does.
  void order_on_all() {
    for (uint64_t id = 1; id <= count_; ++id)
      for (const auto* name : {"", "careful-alice", "careful-bob", "careful-carol"})
        is_new_[id] ? order(shop_on<second::shop_actor>(id, name), name, new_item())
                    : order(shop_on<first::shop_actor>(id, name), name, first::item{2});
  }
  /// The empty name stands for the program's own shop.
  template <class Interface>
  Interface shop_on(uint64_t id, const std::string& name) {
    return name.empty() ? *nodes.node(id).find_group<Interface>("main")
                        : nodes.node(id).actor<Interface>("shop", name);
  }
  [[nodiscard]] uint32_t version() { return nodes.node(1).version("shop"); }
  void check_end() {
    const auto passed = shop_on<first::shop_actor>(1, "careful-passed");
    nodes.advance(3s);
    CHECK(nodes.ask(passed, bill_atom_v)->owed == passed_);
    CHECK_MESSAGE(nodes.log().find("quarantined") == std::string::npos, nodes.log());
  }

  caucus::testing::cluster nodes;

private:
  /// Before the switch, a label of its own would be refused.
  second::item new_item() { return version() == 2 ? second::item{2, "tea"} : second::item{2}; }

  template <class Interface, class Item>
  void order(const Interface& shop, const std::string& name, const Item& what) {
    const auto billed = nodes.ask(shop, order_atom_v, what);
    REQUIRE_MESSAGE(billed, caf::to_string(billed.error()), nodes.log());
    CHECK(billed->owed == (owed_[name] += what.cents));
    CHECK(nodes.ask(shop, quote_atom_v, what) == owed_[name] + what.cents);
    CHECK(nodes.ask(shop, pass_atom_v, "careful-passed", what));
    passed_ += what.cents;
  }

  uint64_t count_;
  std::map<uint64_t, bool> is_new_;
  std::map<std::string, int64_t> owed_;
  int64_t passed_ = 0;
};

template <class Answer>
bool is_not_executed_for(const Answer& x, std::string_view words) {
  return !x && caucus::is_not_executed(x.error())
         && caf::to_string(x.error()).find(words) != std::string::npos;
}

} // namespace

TEST_CASE("upgrade, rollback, drain and lost disks in a mixed cluster fail nothing") {
  for (const uint64_t seed : {1U, 2U, 3U}) {
    shop_cluster x{4, seed};
    for (const uint64_t id : {2U, 4U, 3U}) {
      x.restart(id, true);
      x.order_on_all();
    }
    for (const auto* name : {"", "careful-alice"}) {
      const auto shop = x.shop_on<second::shop_actor>(2, name);
      CHECK(is_not_executed_for(x.nodes.ask(shop, audit_atom_v), "all nodes run"));
      CHECK(is_not_executed_for(x.nodes.ask(shop, details_atom_v), "details"));
      CHECK(x.nodes.ask(shop, version_atom_v) == 1);
      CHECK(is_not_executed_for(x.nodes.ask(shop, order_atom_v, second::item{2, "tea"}),
                                "the arguments of order(item)"));
    }
    x.restart(4, false);
    x.order_on_all();
    x.restart(1, false, true); // It gets snapshots that new nodes have written.
    x.order_on_all();
    REQUIRE(x.nodes.node(1).drain(caucus::node_id{3}).ok());
    for (int i = 0; i < 3; ++i, x.nodes.advance(1s))
      x.order_on_all();
    REQUIRE(x.nodes.node(1).keep(caucus::node_id{3}).ok());
    CHECK(x.version() == 1);

    const auto waiting = x.shop_on<second::shop_actor>(2, "careful-alice");
    for (const uint64_t id : {1U, 4U}) {
      x.restart(id, true);
      x.order_on_all();
    }
    CHECK(x.nodes.run_until([&] { return x.version() == 2; }));
    x.nodes.advance(1s);
    CHECK(x.nodes.ask(waiting, audit_atom_v) == 1);
    CHECK(x.nodes.ask(x.shop_on<second::shop_actor>(3, ""), version_atom_v) == 2);
    x.order_on_all();
    CHECK(x.nodes.ask(waiting, details_atom_v)->ends_with("tea,tea,tea,tea,1"));
    x.check_end(); // With an old client, which gets its results in version 1.
  }
}

TEST_CASE("a deferred upgrade can be taken back, and afterwards the old program is refused") {
  shop_cluster x{3, 1, {1, 2, 3}};
  for (const bool is_new : {true, false, true}) {
    for (const uint64_t id : {1U, 2U, 3U}) {
      x.restart(id, is_new);
      if (is_new && id == 2)
        CHECK_FALSE(x.nodes.node(1).finish_upgrade("shop").ok());
      x.order_on_all();
    }
    x.nodes.advance(10s);
    CHECK(x.version() == 1);
  }
  REQUIRE(x.nodes.node(2).finish_upgrade("shop").ok());
  REQUIRE(x.nodes.node(2).finish_upgrade("main").ok());
  CHECK(x.nodes.ask(x.shop_on<second::shop_actor>(2, "careful-alice"), audit_atom_v) == 1);
  x.nodes.advance(1s);
  x.nodes.stop(3);
  x.deploy(3, false);
  CHECK_THROWS_WITH(x.nodes.start(3), doctest::Contains("too old for the kind 'shop'"));
  CHECK(x.nodes.log().find("too old for the actor 'main'") != std::string::npos);
  x.deploy(3, true);
  x.nodes.start(3);
  x.order_on_all();
  x.check_end();
}

TEST_CASE(
  "a drained node holds the switch up: by its old program while it runs, or by its option") {
  for (const bool defers : {false, true}) {
    const auto adjust = [defers](caucus::node_options& x) {
      x.defer_upgrades = defers && x.id.value() == 4;
    };
    caucus::testing::cluster nodes{{.nodes = 4, .adjust = adjust}};
    nodes.offer_actors("shop", make_first(), {.shards = 4});
    CHECK(nodes.ask(nodes.node(1).actor<first::shop_actor>("shop", "alice"), order_atom_v,
                    first::item{1}));
    REQUIRE(nodes.node(1).drain(caucus::node_id{4}).ok());
    const auto restart_others = [&] {
      for (const uint64_t id : {1U, 2U, 3U}) {
        nodes.advance(5s);
        nodes.stop(id);
        nodes.start(id);
      }
      nodes.advance(10s);
    };
    nodes.offer_actors("shop", make_second(), {.shards = 4});
    restart_others();
    CHECK(nodes.node(1).version("shop") == 1);
    nodes.stop(4);
    restart_others();
    CHECK(nodes.node(1).version("shop") == (defers ? 1 : 2));
    CHECK(nodes.node(1).finish_upgrade("shop").ok());
    CHECK(nodes.node(1).version("shop") == 2);
  }
}

TEST_CASE("a node that is alone has switched before it executes its new program's first command") {
  caucus::testing::cluster nodes{{.nodes = 1}};
  const auto before = nodes.spawn_replicated("main", make_first());
  CHECK(nodes.ask(before[1], order_atom_v, first::item{5})->owed == 5);
  nodes.advance(1s);
  nodes.stop(1);
  const auto after = nodes.upgrade("main", make_second());
  nodes.start(1);
  CHECK(nodes.ask(after[1], order_atom_v, second::item{1, "tea"})->labels == "tea,");
  CHECK(nodes.ask(after[1], details_atom_v) == "tea,0");
}

TEST_CASE("a new cluster runs its program's version from the first command on") {
  for (const uint64_t count : {1U, 3U}) {
    caucus::testing::cluster nodes{{.nodes = count}};
    const auto shop = nodes.spawn_replicated("main", make_second());
    CHECK(nodes.ask(shop[1], order_atom_v, second::item{1, "tea"})->owed == 1);
    CHECK(nodes.ask(shop[1], order_atom_v, second::item{1, "rum"})->owed == 2);
    CHECK(nodes.ask(shop[1], version_atom_v) == 2);
  }
}

TEST_CASE("commands wait only briefly for the version of a member that lacks the actor") {
  caucus::testing::cluster nodes{
    {.adjust = [](caucus::node_options& x) { x.election_ticks = 80; }}};
  nodes.advance(60s);
  const auto shop = nodes.node(1).spawn_replicated("main", make_second());
  static_cast<void>(nodes.node(2).spawn_replicated("main", make_second()));
  nodes.advance(17s); // The election, but not three election timeouts.
  const auto billed = nodes.request(shop, order_atom_v, second::item{1, "tea"});
  nodes.advance(1s);
  CHECK(billed);
}

TEST_CASE("an old program on an empty disk learns from the others that it is too old") {
  shop_cluster x{3, 1};
  for (const uint64_t id : {1U, 2U, 3U})
    x.restart(id, true);
  REQUIRE(x.nodes.run_until([&] { return x.version() == 2; }));
  x.restart(3, false, true);
  CHECK(x.nodes.log().find("event=program_outdated") != std::string::npos);
  CHECK(x.nodes.ask(x.shop_on<second::shop_actor>(1, "alice"), audit_atom_v) == 1);
  x.restart(3, true);
  x.nodes.advance(8s);
  x.order_on_all();
}

TEST_SUITE_END();

} // namespace shops
