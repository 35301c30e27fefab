// Any node takes the wish for another leader, and passes it on to the one there is.

#include "actors/group/passed_handover.hpp"
#include "tests/support/elected_cluster.hpp"

using namespace std::chrono_literals;

namespace caucus::testing {

TEST_CASE("a transfer that a follower is asked for is done, and it hears of it") {
  elected_cluster cluster;
  recording_client client{cluster.system()};
  const auto leader = cluster.leader();
  const auto asked = leader % 3 + 1;
  const auto target = asked % 3 + 1;
  SUBCASE("to a third") {
    const auto told = cluster.wait_for(
      client, client.request(cluster.group(asked), transfer_leadership{.target = target}));
    REQUIRE(told.kind == outcome_kind::committed);
    CHECK(told.leader == target);
  }
  SUBCASE("to itself") {
    const auto told = cluster.wait_for(
      client, client.request(cluster.group(asked), transfer_leadership{.target = asked}));
    REQUIRE(told.kind == outcome_kind::committed);
    CHECK(told.leader == asked);
  }
  SUBCASE("to whom the leader finds best") {
    const auto told =
      cluster.wait_for(client, client.request(cluster.group(asked), transfer_leadership{}));
    REQUIRE(told.kind == outcome_kind::committed);
    CHECK(told.leader != leader);
  }
  SUBCASE("by a step down") {
    const auto told = cluster.wait_for(client, client.request(cluster.group(asked), step_down{}));
    REQUIRE(told.kind == outcome_kind::committed);
    CHECK(told.leader != leader);
  }
  REQUIRE(cluster.run_until([&] { return cluster.leader() != 0 && cluster.leader() != leader; }));
}

TEST_CASE("a follower says as the leader does why a transfer can't be") {
  elected_cluster cluster;
  recording_client client{cluster.system()};
  const auto told = cluster.wait_for(
    client, client.request(cluster.group(cluster.follower()), transfer_leadership{.target = 9}));
  CHECK(told.kind == outcome_kind::not_executed);
  CHECK(told.reason == errc::invalid_target);
  CHECK(told.detail.find("the voters are 1 2 3") != std::string::npos);
}

TEST_CASE("a transfer to a node that is away fails on each node in its time") {
  elected_cluster cluster;
  recording_client client{cluster.system()};
  const auto leader = cluster.leader();
  const auto asked = leader % 3 + 1;
  const auto away = asked % 3 + 1;
  cluster.crash(away);
  const auto told = cluster.wait_for(
    client, client.request(cluster.group(asked), transfer_leadership{.target = away}));
  CHECK(told.kind == outcome_kind::unknown); // It may only be slow.
  CHECK(told.detail == legacy_words::transfer_may_still_happen);
}

TEST_CASE("a leader that knows of no passed wish refuses it, and changes no member") {
  const std::set<node_id> voters{node_id{1}, node_id{2}};
  for (const bool is_step_down : {false, true})
    for (const uint64_t target : {0U, 1U, 2U}) {
      const passed_handover wish{.target = node_id{target}, .is_step_down = is_step_down};
      const auto refused =
        membership::plan_change(membership::configuration{.voters = voters}, wish.to_request());
      REQUIRE_FALSE(refused.ok());
      CHECK(refused.reason().code == errc::invalid_change);
      raft::command forwarded;
      forwarded.kind = raft::entry_kind::configuration;
      forwarded.payload = shared_bytes::copy_of(membership::encode(wish.to_request()));
      const auto read = passed_handover::read(forwarded);
      REQUIRE(read.has_value());
      CHECK(read->target == wish.target);
      CHECK(read->is_step_down == is_step_down);
    }
  raft::command nothing; // What an application may ask, and hears that it's nothing.
  nothing.kind = raft::entry_kind::configuration;
  nothing.payload = shared_bytes::copy_of(membership::encode(membership::change_request{}));
  CHECK_FALSE(passed_handover::read(nothing).has_value());
}

} // namespace caucus::testing
