// Tests of the store as a replicated actor: everything that needs a cluster, time or serialization.

#include "apps/kv/store_actor.hpp"

#include <caucus/local_messages.hpp>
#include <caucus/testing.hpp>
#include <doctest/doctest.h>

using namespace kv;
using namespace std::chrono_literals;

// This CAF version needs the message types before an actor system exists.
#if CAUCUS_CAF_VERSION >= 1800
const bool is_ready = caucus::spelling::register_early<caf::id_block::kv>();
#endif

namespace {

struct store_cluster {
  caucus::testing::cluster nodes{
    {.seed = 11, .adjust = [](auto& options) { options.snapshot_entries = 50; }}};
  caucus::testing::handles<store_actor> stores = nodes.spawn_replicated("store", make_store());
  uint64_t leader = nodes.leader("store");

  template <class... Ts>
  auto ask(uint64_t node, Ts... request) {
    return nodes.ask(stores[node], std::move(request)...);
  }
};

} // namespace

TEST_CASE("keys, history and leases survive restarts, also by a snapshot") {
  store_cluster cluster;
  REQUIRE(cluster.ask(1, grant_atom_v, int64_t{7}, int64_t{600})->id == 7);
  for (int i = 0; i < 120; ++i)
    cluster.ask(1, put_request{.key = "key " + std::to_string(i % 7),
                               .value = std::to_string(i),
                               .lease = i % 2 * 7});
  const range_query old{.key = "key 3", .revision = 60};
  const auto before = *cluster.ask(2, old);
  REQUIRE(before.records.size() == 1);
  for (uint64_t node = 1; node <= 3; ++node) {
    cluster.nodes.crash(node);
    cluster.nodes.start(node);
  }
  for (uint64_t node = 1; node <= 3; ++node) {
    const auto now = *cluster.ask(node, old);
    REQUIRE(now.records.size() == 1);
    CHECK(*now.records[0] == *before.records[0]);
    CHECK(now.revision == 121);
  }
  CHECK(cluster.ask(1, revoke_atom_v, int64_t{7})->revision == 122);
  CHECK(cluster.ask(1, range_query{.key = "key", .range_end = "kez"})->count == 3);
}

TEST_CASE("a lease ends in time, and never early when the leader is lost") {
  store_cluster cluster;
  cluster.ask(1, grant_atom_v, int64_t{7}, int64_t{10});
  cluster.ask(1, grant_atom_v, int64_t{8}, int64_t{5});
  cluster.ask(1, put_request{.key = "a", .lease = 7});
  cluster.ask(1, put_request{.key = "b", .lease = 8});
  cluster.nodes.advance(4900ms);
  CHECK(cluster.ask(2, range_query{.key = "b"})->count == 1);
  cluster.nodes.advance(200ms);
  CHECK(cluster.ask(2, range_query{.key = "b"})->count == 0);
  cluster.nodes.advance(4s);
  cluster.nodes.crash(cluster.leader);
  const auto other = cluster.leader % 3 + 1;
  CHECK(cluster.ask(other, renew_atom_v, int64_t{9})->ttl_s == -1);
  cluster.nodes.advance(9s);
  CHECK(cluster.ask(other, range_query{.key = "a"})->count == 1);
  cluster.nodes.advance(2s);
  CHECK(cluster.ask(other, range_query{.key = "a"})->count == 0);
}

TEST_CASE("a transaction and its answer are whole, however deep they are") {
  store_cluster cluster;
  operation put;
  put.kind = operation::kind::put;
  put.put = {.key = "a", .value = "1"};
  operation read;
  read.kind = operation::kind::range;
  read.range = {.key = "a"};
  operation inner;
  inner.kind = operation::kind::transaction;
  inner.transaction = {{{.key = "a"}}, {read, put, read}, {}};
  const auto answer = *cluster.ask(2, transaction{{}, {inner}, {}});
  REQUIRE(answer.answers.size() == 1);
  REQUIRE(answer.answers[0].transaction.answers.size() == 3);
  CHECK(answer.answers[0].transaction.answers[2].range.records[0]->value == "1");
  CHECK(cluster.ask(3, changes_atom_v, int64_t{0})->changes.size() == 1);
}

TEST_CASE("with version 2 of the rules, an election doesn't give a lease its whole time again") {
  store_cluster cluster;
  cluster.ask(1, grant_atom_v, int64_t{7}, int64_t{10});
  cluster.ask(1, put_request{.key = "a", .lease = 7});
  cluster.nodes.advance(3s);
  REQUIRE(cluster.ask(1, adopt_rules{.founding = 1, .election_ms = 1000}));
  cluster.nodes.advance(3s);
  for (uint64_t node = 1; node <= 3; ++node)
    cluster.nodes.crash(node);
  cluster.nodes.advance(60s);
  for (uint64_t node = 1; node <= 3; ++node)
    cluster.nodes.start(node);
  CHECK(cluster.ask(1, lease_atom_v, int64_t{7})->ttl_s <= 4);
  cluster.nodes.advance(3900ms);
  CHECK(cluster.ask(2, range_query{.key = "a"})->count == 1);
  cluster.nodes.advance(2s);
  CHECK(cluster.ask(2, range_query{.key = "a"})->count == 0);
}

TEST_CASE("a revision's age counts from when it was superseded, once the rules say so") {
  store_cluster cluster;
  cluster.ask(1, store_limits{.history_ms = 4000});
  for (const bool has_rules_2 : {false, true}) {
    if (has_rules_2)
      cluster.ask(1, adopt_rules{.founding = 1, .election_ms = 1000});
    const auto read = cluster.ask(1, put_request{.key = "a"})->revision;
    cluster.nodes.advance(10s);
    cluster.ask(1, put_request{.key = "a"});
    CHECK(cluster.ask(1, range_query{.key = "a", .revision = read})->error
          == (has_rules_2 ? store_error::none : store_error::compacted));
    cluster.nodes.advance(6s);
    cluster.ask(1, put_request{.key = "a"});
    CHECK(cluster.ask(1, range_query{.key = "a", .revision = read})->error
          == store_error::compacted);
  }
}

TEST_CASE("a store in another cluster goes on above all revisions, under another id") {
  store_cluster cluster;
  cluster.ask(1, put_request{.key = "a"});
  cluster.ask(1, adopt_rules{.founding = 1, .election_ms = 1000});
  cluster.ask(2, adopt_rules{.founding = 1, .is_restored = true, .election_ms = 1000});
  const auto before = *cluster.ask(1, about_atom_v);
  CHECK(before.revision == 2);
  cluster.nodes.advance(10s);
  cluster.ask(1, adopt_rules{.founding = 2, .election_ms = 1000});
  for (int i = 0; i < 60; ++i) // Writes enough entries for a snapshot.
    cluster.ask(1, announce_atom_v, uint64_t{1}, std::string{"a:1"});
  cluster.nodes.crash(3);
  cluster.nodes.start(3);
  const auto after = *cluster.ask(3, about_atom_v);
  CHECK(after.revision > 10'000'000);
  CHECK(after.compacted == after.revision);
  CHECK(after.identity.id != before.identity.id);
  CHECK(cluster.ask(3, range_query{.key = "a"})->records.at(0)->modified == 2);
}

TEST_CASE("a command whose answer would exceed its limit has no effect") {
  store_cluster cluster;
  cluster.ask(1, put_request{.key = "a", .value = std::string(1000, 'x')});
  operation put;
  put.kind = operation::kind::put;
  put.put = {.key = "b", .value = std::string(1000, 'x')};
  operation read;
  read.kind = operation::kind::range;
  read.range = {.key = "a", .range_end = "c"};
  const transaction both{{}, {put, read}, {}};
  const erase_request erase{.key = "a", .wants_previous = true};
  const put_request replace{.key = "a", .wants_previous = true};
  CHECK(cluster.ask(1, within_atom_v, uint64_t{2000}, both)->error
        == store_error::answer_too_large);
  CHECK(cluster.ask(1, within_atom_v, uint64_t{1000}, erase)->error
        == store_error::answer_too_large);
  CHECK(cluster.ask(1, within_atom_v, uint64_t{1000}, replace)->error
        == store_error::answer_too_large);
  CHECK(cluster.ask(1, within_atom_v, uint64_t{3000}, both)->revision == 3);
}
