// How the reports of replicas travel, and what a node makes of them.

#include "actors/cluster/catalog/catalog.hpp"
#include "actors/cluster/health/health_view.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using namespace cluster;

constexpr uint64_t reported_generation = make_directory_mark(7) + 5;
const std::string reported_shard = shard_name("account", {0, 2});

/// Of a voter among nodes 1 to 3, which node 1 leads.
replica_facts working_replica() {
  static const auto members = std::make_shared<const membership::configuration>(
    membership::configuration{.voters = {node_id{1}, node_id{2}, node_id{3}}});
  return {.generation = reported_generation,
          .term = 2,
          .leader = node_id{1},
          .members = members,
          .is_open = true,
          .has_entries = true,
          .has_vote = true};
}

/// Node 1's knowledge of three nodes with one of a kind's two shards.
struct reporting_nodes {
  catalog_copy copy;
  health_evidence evidence;
  std::map<uint64_t, replica_table> tables;
  std::map<uint64_t, host_facts> hosts; ///< For the next reports.

  reporting_nodes() {
    node_list all;
    group_record record{.generation = reported_generation, .replicas = 3};
    for (uint64_t id = 1; id <= 3; ++id) {
      all.nodes[id] = {.state = node_state::active, .kinds = {"account"}, .storage = {.id = id}};
      record.places.push_back({.node = id});
      report(id, working_replica());
    }
    copy.set(all);
    copy.set(catalog_status{.is_loaded = true});
    copy.set(reported_shard, std::make_shared<const group_record>(record));
  }

  void report(uint64_t id, const replica_facts& facts, uint64_t storage = 0) {
    tables[id].set(reported_shard, facts);
    health_page sent{.host = hosts[id]};
    sent.host.storage = storage == 0 ? id : storage;
    sent.replicas = tables[id].read(evidence.host_of(node_id{id}).position, SIZE_MAX);
    auto received = decode_health_page(encode_health_page(sent));
    REQUIRE(received.ok());
    evidence.add_page(node_id{id}, *std::move(received));
  }

  [[nodiscard]] group_facts facts() const {
    return health_view{node_id{1}, 0, evidence, copy}
      .facts_of(reported_shard)
      .value_or(group_facts{});
  }
  [[nodiscard]] voter_problem problem_of(uint64_t id) const {
    return facts().state_of(node_id{id}).problem;
  }
  [[nodiscard]] health_verdict judge(const std::string& group = reported_shard) const {
    const auto facts = health_view{node_id{1}, 0, evidence, copy}.facts_of(group);
    return facts ? judge_health(*facts) : health_verdict{.reasons = {"no facts"}};
  }
};

} // namespace

TEST_CASE("health: a shard without a record is lost while its kind has others") {
  const reporting_nodes x;
  CHECK(x.judge() == health_verdict{});
  CHECK(x.judge(shard_name("account", {1, 2})).health == health_state::lost);
  CHECK(health_view{node_id{1}, 0, x.evidence, x.copy}.all_names().contains(
    shard_name("account", {1, 2})));
}

TEST_CASE("health: what a node has said doesn't count once it is silent") {
  reporting_nodes x;
  x.evidence.set_link(node_id{3}, {.problem = voter_problem::unresponsive});
  CHECK(x.judge().health == health_state::degraded);
  x.evidence.set_link(node_id{2}, {.problem = voter_problem::disconnected});
  CHECK(x.judge().health == health_state::unavailable);
}

TEST_CASE("health: a leader that has died is none, whatever its followers still believe") {
  reporting_nodes x;
  x.evidence.set_link(node_id{1}, {.problem = voter_problem::disconnected});
  CHECK(x.judge().finding == health_finding::no_leader);
  x.hosts[2].connected = {node_id{1}};
  x.report(2, working_replica());
  CHECK(x.facts().leader == node_id{1});
}

TEST_CASE("health: the leader knows better than the asked node who works") {
  reporting_nodes x;
  x.hosts[1].connected = {node_id{2}, node_id{3}};
  auto leader = working_replica();
  x.report(1, leader);
  x.evidence.set_link(node_id{3}, {.problem = voter_problem::disconnected});
  CHECK(x.problem_of(3) == voter_problem::unseen);
  leader.troubles =
    std::make_shared<const replica_facts::trouble>(replica_facts::trouble{.silent = {node_id{3}}});
  x.report(1, leader);
  CHECK(x.problem_of(3) == voter_problem::disconnected);
  x.report(3, working_replica());
  CHECK(x.problem_of(3) == voter_problem::inactive_at_leader);
}

TEST_CASE("health: what a node says of itself counts") {
  reporting_nodes x;
  auto replica = working_replica();
  replica.leader = {};
  x.report(3, replica);
  CHECK(x.problem_of(3) == voter_problem::cut_off);
  x.hosts[3].has_room_for_log = false;
  x.report(3, working_replica());
  CHECK(x.problem_of(3) == voter_problem::disk_full);
  x.hosts[3] = {.is_stopping = true};
  x.report(3, working_replica());
  CHECK(x.problem_of(3) == voter_problem::stopping);
}

TEST_CASE("health: the members are the leader's, or else those of the newest configuration") {
  reporting_nodes x;
  auto newer = working_replica();
  auto members = *newer.members;
  members.learners.emplace(4);
  newer.members = std::make_shared<const membership::configuration>(members);
  newer.configuration = 9;
  x.report(3, newer);
  CHECK(x.facts().members.learners.empty());
  x.evidence.set_link(node_id{1}, {.problem = voter_problem::disconnected});
  CHECK(x.facts().members.learners.contains(node_id{4}));
}

TEST_CASE("health: new disks show before the catalog has recorded them") {
  reporting_nodes x;
  auto alone = working_replica();
  alone.leader = {};
  x.report(1, alone);
  for (const uint64_t id : {2U, 3U})
    x.report(id, {.generation = reported_generation, .is_open = true}, 100 + id);
  CHECK(x.judge().finding == health_finding::majority_lost);
}

TEST_CASE("health: a fault and a leader's findings reach the other nodes") {
  reporting_nodes x;
  auto leader = working_replica();
  leader.troubles =
    std::make_shared<const replica_facts::trouble>(replica_facts::trouble{.behind = {node_id{2}}});
  x.report(1, leader);
  auto failed = working_replica();
  failed.troubles = std::make_shared<const replica_facts::trouble>(
    replica_facts::trouble{{errc::machine_failed, true, "no such item"}});
  x.report(3, failed);
  CHECK(x.judge().reasons
        == std::vector<std::string_view>{"no_majority", "catching_up", "handler_failed"});
}

TEST_CASE("health: a page tells that its node is checking its database") {
  const health_page page{.host = {.is_checking_database = true}};
  CHECK(decode_health_page(encode_health_page(page))->host == page.host);
}

TEST_CASE("health: no part of a page decodes") {
  replica_table table;
  table.set("orders", working_replica());
  health_page page;
  page.stuck = {{"orders", 5}};
  page.replicas = table.read({}, 1000);
  const auto bytes = encode_health_page(page);
  for (size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(decode_health_page(bytes.substr(0, size)).ok());
}

TEST_CASE("the catalog takes only one of two reservations that were judged at the same time") {
  catalog books;
  books(found_cluster{1, {{1, "a:1"}, {2, "b:1"}, {3, "c:1"}}});
  const auto reserve = [&](uint64_t node, uint64_t last_seen) {
    return books(node_command{.verb = node_verb::reserve_stop,
                              .node = node,
                              .reservation = {.number = last_seen}})
      .code;
  };
  const auto release = [&](uint64_t node, uint64_t number) {
    books(node_command{
      .verb = node_verb::release_stop, .node = node, .reservation = {.number = number}});
  };
  CHECK(reserve(1, 0) == errc::none);
  CHECK(reserve(2, 0) == errc::configuration_mismatch);
  CHECK(reserve(1, 1) == errc::none);
  release(1, 1); // The expiry of the first one comes after its renewal.
  CHECK(books.all().reservations.contains(1));
  release(1, 2);
  CHECK(books.all().reservations.empty());
  CHECK(reserve(2, 2) == errc::none);
  books(node_command{node_verb::remove, 2});
  CHECK(books.all().reservations.empty());
}

} // namespace caucus::testing
