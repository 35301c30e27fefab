#include "actors/group/leader_search.hpp"
#include "tests/support/elected_cluster.hpp"

using namespace std::chrono_literals;

namespace caucus::testing {

TEST_CASE("a group that the other nodes haven't opened says which, and what to do") {
  elected_cluster cluster;
  recording_client client{cluster.system()};
  std::map<uint64_t, group_actor> orders;
  orders.emplace(1, *cluster.node_of(1).groups().create_group("orders", cluster.machine()));
  cluster.advance(10s);
  const std::string why =
    "nodes 2 and 3 are connected but don't answer for the group 'orders': start a program there "
    "that opens it";
  CHECK(cluster.status(orders[1]).fault.find(why) != std::string::npos);
  CHECK(cluster.log(1).count("group=orders event=no_leader") == 1);
  const auto refused = cluster.wait_for(client, client.propose(orders[1], "x"));
  CHECK(refused.reason == errc::no_leader);
  CHECK(refused.detail.find(why) != std::string::npos);

  orders.emplace(2, *cluster.node_of(2).groups().create_group("orders", cluster.machine()));
  REQUIRE(cluster.run_until([&] { return cluster.status(orders[1]).leader != 0; }));
  CHECK(cluster.status(orders[1]).fault.empty());
}

TEST_CASE("a voter that answers isn't taken for one without the group, however long it takes") {
  leader_search search{10};
  const std::set<node_id> all{node_id{2}, node_id{3}};
  search.follow({term_t{1}, {}, raft::role::follower}, 0);
  CHECK_FALSE(search.is_on());
  search.follow({term_t{1}, {}, raft::role::pre_candidate}, 5);
  search.hear(node_id{2});
  CHECK_FALSE(search.look(all, 5));
  CHECK_FALSE(search.is_silent(node_id{3}, 14));
  CHECK_FALSE(search.look(all, 20));
  CHECK(search.is_silent(node_id{3}, 20));
  CHECK_FALSE(search.is_silent(node_id{2}, 20));
  CHECK(search.look(all, 25));
  CHECK_FALSE(search.look(all, 26)); // Once is enough.
  search.follow({term_t{2}, node_id{2}, raft::role::follower}, 30);
  CHECK_FALSE(search.is_silent(node_id{3}, 100));
}

} // namespace caucus::testing
