#include "apps/examples/inventory.hpp"
#include "caucus/simulated_cluster.hpp"
#include "tests/support/binder.hpp"

#include <doctest/doctest.h>

namespace data_test {

using namespace std::chrono_literals;
using inventory::product;
using names = std::vector<std::string>;

TEST_CASE("a search merges the shards by value, range and page") {
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<product>({.shards = 4});
  for (int32_t i = 0; i < 8; ++i)
    REQUIRE(cluster.actor<product>(std::to_string(i))
              .call<&product::offer>(i < 6 ? "tea" : "teapots", 3 - i));
  const auto all = cluster.actors<product>(2).search<&product::shelf>();
  const auto tea = all.equal("tea");
  CHECK(tea.from(-1).below(2).names().wait()->items == names{"4", "3", "2"});
  CHECK(tea.equal(3).names().wait()->items == names{"0"});
  CHECK(all.starting_with("teap").names().wait()->items == names{"7", "6"});
  const auto first = *tea.limit(3).names().wait();
  const auto second = *tea.limit(3).after(first.cursor).results<&product::recent_prices>().wait();
  CHECK(first.has_more);
  CHECK_FALSE(second.has_more);
  CHECK(second.items.at(0).name == "2");
  CHECK(second.items.at(0).result == std::vector{1});
  CHECK(tea.after(first.cursor + "x").names().wait().code() == "invalid_cursor");
  CHECK(tea.limit(0).names().wait().is_refused());
}

TEST_CASE("a consumer starts from the present states, and waits for changes on another node") {
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<product>({.shards = 4});
  REQUIRE(cluster.actor<product>("a").call<&product::offer>("tea", 5));
  cluster.start_feed("product");
  const auto present = *cluster.actors<product>().changes("states").wait();
  REQUIRE(present.items.size() == 1);
  const auto& state = present.items[0].state;
  CHECK((state && state->cents == 5 && state->prices.size() == 1));
  const auto next = cluster.actors<product>(2).changes(present.cursor, 30s);
  cluster.advance(1s);
  CHECK_FALSE(next.is_ready());
  REQUIRE(cluster.actor<product>("a").call<&product::discontinue>());
  CHECK_FALSE(next.wait()->items.at(0).state.has_value());
}

TEST_CASE("a search is closed unless the rules of its index and of its query open it") {
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<binder<2>>({.shards = 2});
  REQUIRE(cluster.actor<binder<2>>("a").call<&binder<2>::run>(
    std::vector<step>{{action::tag, 0, "alice"}}, 0));
  CHECK(cluster.search_as({"alice"}, "binder/tag", "equal=alice&query=size")
          .body.starts_with(R"({"items":[{"name":"a","result":"0"}],)"));
  for (const auto* query : {"", "equal=alice", "from=bob", "equal=bob&query=read"})
    CHECK(cluster.search_as({"bob"}, "binder/tag", query).status == 403);
  for (const auto* query : {"equal=bob&equal=alice", "equal=bob&form=a", "equal=bob&query=run"})
    CHECK(cluster.search_as({"bob"}, "binder/tag", query).status == 400);
  CHECK(cluster.search_as({}, "binder/tag", "equal=").status == 401);
  CHECK(cluster.search_as({.is_trusted = true}, "binder/size").status == 404);
}

TEST_CASE("a collection works in a plain object, but not in a group of its own") {
  product tea;
  tea.offer("tea", 5);
  tea.stock.update("north", [](int32_t& pieces) { pieces += 2; });
  CHECK(tea.recent_prices() == std::vector{5});
  CHECK(tea.stock.find("north") == 2);
  CHECK_THROWS_AS(tea.prices.set(1, 0), std::out_of_range);
  caucus::testing::simulated_cluster cluster;
  CHECK_THROWS_WITH(cluster.offer<product>(), doctest::Contains{"only named actors"});
}

TEST_CASE("a page is full also if one shard has all its entries") {
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<binder<2>>({.shards = 8});
  std::vector<step> tags;
  for (int i = 100; i < 160; ++i)
    tags.emplace_back(action::tag, 0, std::to_string(i));
  REQUIRE(cluster.actor<binder<2>>("a").call<&binder<2>::run>(tags, 0));
  for (int i = 0; i < 50; ++i)
    REQUIRE(cluster.actor<binder<2>>(std::to_string(i))
              .call<&binder<2>::run>(std::vector<step>{{action::tag, 0, "2"}}, 0));
  CHECK(
    cluster.actors<binder<2>>().search<&binder<2>::checked_tags>().limit(50).names().wait()->items
    == names(50, "a"));
}

} // namespace data_test
