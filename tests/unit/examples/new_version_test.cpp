// A program's second version goes on with what its first one has written:
// docs/other-ways/actors-with-atoms.md, as a user would test it.

#include <caucus/local_messages.hpp>
#include <caucus/messages.hpp>
#include <caucus/testing.hpp>
#include <caucus/versioned.hpp>
#include <doctest/doctest.h>

CAUCUS_BEGIN_LOCAL_MESSAGES(new_version_test, 630)
CAF_ADD_ATOM(new_version_test, shop_messages, order_atom, "order")
CAF_ADD_ATOM(new_version_test, shop_messages, owed_atom, "owed")
CAF_ADD_ATOM(new_version_test, shop_messages, last_atom, "last")
CAUCUS_END_LOCAL_MESSAGES(new_version_test)

namespace {

using namespace shop_messages;

namespace first {

struct item {
  int64_t cents = 0;
};
template <class F>
auto inspect(F& f, item& x) {
  return caucus::versioned<1>(f, "item", caucus::field("cents", x.cents));
}

struct shop {
  int64_t owed = 0;
};
template <class F>
auto inspect(F& f, shop& x) {
  return caucus::versioned<1>(f, "shop", caucus::field("owed", x.owed));
}

using shop_actor =
  caucus::interface<caf::result<int64_t>(order_atom, item), caf::result<int64_t>(owed_atom)>;

auto make_shop() {
  return caucus::replicated<shop_actor, shop>()
    .command([](shop& x, order_atom, const item& what) { return x.owed += what.cents; })
    .query([](const shop& x, owed_atom) { return x.owed; });
}

} // namespace first

namespace second {

struct item {
  int64_t cents = 0;
  std::string name = "something"; // What the first version's orders were for.
};
template <class F>
auto inspect(F& f, item& x) {
  return caucus::versioned<2>(f, "item", caucus::field("cents", x.cents),
                              caucus::since<2>("name", x.name));
}

struct shop {
  int64_t owed = 0;
  std::string last = "nothing";
};
template <class F>
auto inspect(F& f, shop& x) {
  return caucus::versioned<2>(f, "shop", caucus::field("owed", x.owed),
                              caucus::since<2>("last", x.last));
}

using shop_actor =
  caucus::interface<caf::result<int64_t>(order_atom, item), caf::result<int64_t>(owed_atom),
                    caf::result<std::string>(last_atom)>;

auto make_shop() {
  return caucus::replicated<shop_actor, shop>()
    .command([](shop& x, order_atom, const item& what) {
      x.last = what.name;
      return x.owed += what.cents;
    })
    .query([](const shop& x, owed_atom) { return x.owed; })
    .query([](const shop& x, last_atom) { return x.last; });
}

} // namespace second

} // namespace

// In two versions of one program `CAF_ADD_TYPE_ID` gives both the same name.
#if CAUCUS_CAF_VERSION < 1800
template <>
struct caf::type_name<first::item> {
  static constexpr const char* value = "item";
};
template <>
struct caf::type_name<second::item> {
  static constexpr const char* value = "item";
};
#else
CAUCUS_BEGIN_LOCAL_MESSAGES(both_versions, 635)
CAF_ADD_TYPE_ID(both_versions, (first::item), "item")
CAF_ADD_TYPE_ID(both_versions, (second::item), "item")
CAUCUS_END_LOCAL_MESSAGES(both_versions)
#endif

TEST_CASE("a new version reads the old one's commands, one node after the other") {
  caucus::testing::cluster nodes;
  const auto old = nodes.spawn_replicated("shop", first::make_shop());
  CHECK(nodes.ask(old[1], order_atom_v, first::item{100}) == 100);
  nodes.advance(std::chrono::seconds{1}); // The cluster records the version.
  const auto shop = nodes.upgrade("shop", second::make_shop());
  for (uint64_t id : {1, 2, 3}) {
    nodes.stop(id);
    nodes.start(id);
    CHECK(nodes.ask(shop[id], owed_atom_v) == 100);
  }
  CHECK(nodes.ask(shop[3], last_atom_v) == "nothing"); // The first version has executed the order.
  CHECK(nodes.ask(shop[1], order_atom_v, second::item{50, "tea"}) == 150);
  CHECK(nodes.ask(shop[2], last_atom_v) == "tea");
}

TEST_CASE("a new version reads the old one's snapshot") {
  caucus::testing::cluster nodes{{.nodes = 1}};
  const auto old = nodes.spawn_replicated("shop", first::make_shop());
  CHECK(nodes.ask(old[1], order_atom_v, first::item{100}) == 100);
  const auto taken =
    nodes.ask(caf::actor_cast<caucus::group_actor>(old[1]), caucus::take_snapshot{});
  REQUIRE(taken);
  CHECK(taken->kind == caucus::outcome_kind::committed);
  nodes.stop(1);
  const auto shop = nodes.upgrade("shop", second::make_shop());
  nodes.start(1);
  CHECK(nodes.ask(shop[1], owed_atom_v) == 100);
  CHECK(nodes.ask(shop[1], last_atom_v) == "nothing"); // It executed no order itself.
}
