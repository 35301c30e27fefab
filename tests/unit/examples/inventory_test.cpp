#include "apps/examples/inventory.hpp"

#include <caucus/simulated_cluster.hpp>

#include <doctest/doctest.h>

TEST_CASE("products are found by their category and price") {
  using inventory::product;
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<product>();
  REQUIRE(cluster.actor<product>("assam").call<&product::offer>("tea", 450));
  REQUIRE(cluster.actor<product>("sencha").call<&product::offer>("tea", 900));
  const auto tea = cluster.actors<product>().search<&product::shelf>().equal("tea");
  const auto cheap = *tea.below(500).names().wait();
  CHECK(cheap.items == std::vector<std::string>{"assam"});
}
