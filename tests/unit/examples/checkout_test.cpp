#include "apps/examples/checkout.hpp"

#include <caucus/simulated_cluster.hpp>
#include <doctest/doctest.h>

namespace checkout {

using namespace std::chrono_literals;

TEST_CASE("an order charges its provider") {
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<order>();
  cluster.answer_calls("payments", [](const caucus::testing::service_request& request) {
    CHECK(request.body == R"({"cents":250})");
    return caucus::testing::service_answer{.body = R"({"id": "r1"})", .delay = 2s};
  });
  REQUIRE(cluster.actor<order>("42").call<&order::place>(250));
  cluster.advance(5s);
  CHECK(cluster.actor<order>("42").call<&order::history>()->at(0) == "paid: r1");
}

TEST_CASE("a cart is private") {
  caucus::testing::simulated_cluster cluster;
  cluster.offer_actors<cart>();
  CHECK(cluster.call_as({"alice"}, "cart/alice/add", R"({"item": "tea"})").body == "1");
  CHECK(cluster.call_as({"bob"}, "cart/alice/show").status == 403);
}

} // namespace checkout
