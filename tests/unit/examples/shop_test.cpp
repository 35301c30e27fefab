#include "apps/examples/shop/order.hpp"

#include <caucus/simulated_cluster.hpp>
#include <doctest/doctest.h>

namespace shop {

TEST_CASE("an order that isn't shipped in time is refunded") {
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<product>();
  cluster.offer_actors<cart>();
  cluster.offer_actors<order>();
  std::string last_path;
  cluster.answer_calls("payments", [&](const caucus::testing::service_request& request) {
    last_path = request.target;
    return caucus::testing::service_answer{.body = R"({"id": "c1"})"};
  });
  const auto tea = cluster.actor<product>("sencha");
  REQUIRE(tea.call<&product::offer>("tea", 900, 5));
  REQUIRE(cluster.actor<cart>("alice").call<&cart::put>("sencha", 2));

  const auto purchase = cluster.actor<order>("alice:1");
  REQUIRE(purchase.call<caucus::workflow_start<order>>());
  cluster.advance(std::chrono::seconds{10});
  CHECK(tea.call<&product::show>()->stock == 3);

  cluster.jump(std::chrono::days{14});
  CHECK(purchase.call<caucus::workflow_result<order>>().code() == "timeout");
  CHECK(last_path == "/charges/c1/refund");
  CHECK(tea.call<&product::show>()->stock == 5);
}

} // namespace shop
