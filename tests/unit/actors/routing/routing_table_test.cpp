#include "actors/routing/routing_table.hpp"

#include "tests/support/virtual_cluster.hpp"

#include <caf/event_based_actor.hpp>

#include <doctest/doctest.h>

namespace caucus::testing {

TEST_CASE("a replica gets the news that was broadcast between its spawn and its route") {
  int received = 0;
  virtual_cluster cluster{{.nodes = 0}};
  routing_table routes;
  routes.broadcast_news();
  const auto news_count = routes.news_count();
  const auto replica = caf::actor_cast<replica_actor>(cluster.system().spawn(
    [](caf::event_based_actor*, int* count) {
      return caf::behavior{[count](group_node_news) { ++*count; }};
    },
    &received));
  int expected = 0;
  SUBCASE("without news") {}
  SUBCASE("with news") {
    routes.broadcast_news();
    expected = 1;
  }
  routes.add(group_id{1}, replica, news_count);
  cluster.settle();
  CHECK(received == expected);
  routes.broadcast_news();
  cluster.settle();
  CHECK(received == expected + 1);
  caf::anon_send_exit(replica, caf::exit_reason::user_shutdown);
  cluster.settle();
}

} // namespace caucus::testing
