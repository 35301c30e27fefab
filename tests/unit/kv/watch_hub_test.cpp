// Tests the watch hub with clients that are slow, create too many watches, or are ahead of their
// node.

#include "tests/unit/kv/watched_store.hpp"

#include <caf/send.hpp>
#include <doctest/doctest.h>

namespace {

constexpr int64_t newest_revision = 6;

/// The changes of a store in which each revision has put the key `a`.
kv::changes_answer puts_since(int64_t first) {
  kv::changes_answer answer{.revision = newest_revision};
  for (auto revision = first; revision <= newest_revision; ++revision)
    answer.changes.push_back(
      {revision, {{nullptr, kv::make_record({"a", "", revision, revision, 1, 0})}}});
  return answer;
}

using held_queries = std::vector<std::pair<caf::response_promise, int64_t>>;

/// A fake replica that holds back history reads, and answers them in order on `watch_poll`.
caf::behavior delayed_replica(caf::event_based_actor* self,
                              const std::shared_ptr<held_queries>& held) {
  return {[self, held](kv::changes_atom, int64_t first, uint64_t) {
            auto promise = self->make_response_promise();
            if (first > newest_revision)
              promise.deliver(puts_since(first));
            else
              held->emplace_back(promise, first);
            return promise;
          },
          [held](kv::watch_poll) {
            for (auto& [promise, first] : std::exchange(*held, {}))
              promise.deliver(puts_since(first));
          },
          [](const caucus::command_listener&) {}};
}

} // namespace

TEST_CASE("a watch that reuses an id skips nothing for the answer to its predecessor") {
  caucus::testing::virtual_cluster world{{.nodes = 0}};
  const auto replica = world.system().spawn(delayed_replica, std::make_shared<held_queries>());
  const caf::actor hub = world.system().spawn<kv::watch_hub>(
    caf::actor_cast<kv::store_actor>(replica), caf::actor_cast<caucus::group_actor>(replica),
    std::make_shared<kv::cluster_with_leader>());
  const auto client = std::make_shared<kv::recording_sink>();
  const auto since = [](int64_t revision) {
    return kv::watch_create{.id = 7, .keys = kv::interval_of("a", ""), .start_revision = revision};
  };
  for (const auto& request :
       std::vector<kv::watch_request>{since(5), kv::watch_cancel{7}, since(2)})
    caf::anon_send(hub, kv::watch_open{client, request});
  world.settle();
  caf::anon_send(replica, kv::watch_poll{}); // Answers the read for the canceled watch.
  world.settle();
  CHECK(client->revisions().empty());
  caf::anon_send(replica, kv::watch_poll{});
  world.settle();
  CHECK(client->revisions() == std::vector<int64_t>{2, 3, 4, 5, 6});
  client->disconnect();
  for (const auto& actor : {hub, replica})
    caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
  world.settle();
}

namespace kv {

using namespace std::chrono_literals;

TEST_CASE("an open watch gets a revision that the history has no room for") {
  watched_store cluster{{.history_bytes_max = 1000}};
  cluster.put("old", std::string(5000, 'x'));
  const auto client = cluster.watch(1, {watch_create{.keys = interval_of("a", "z")}});
  cluster.send(erase_request{.key = "old"});
  for (int i = 0; i < 3; ++i)
    cluster.send(put_request{.key = "busy"});
  cluster.send(compact_atom_v, int64_t{6});
  cluster.nodes.advance(1s);
  CHECK(client->revisions() == std::vector<int64_t>{3, 4, 5, 6});
  CHECK(
    cluster.watch(1, {watch_create{.keys = interval_of("a", "z"), .start_revision = 3}})->canceled()
    == 1);
  cluster.nodes.advance(4s);
  // The timer has freed the revisions without a write.
  CHECK(cluster.ask<changes_answer>(changes_atom_v, int64_t{0}).oldest == 6);
}

TEST_CASE("no progress is told that lies before the start of a watch") {
  watched_store cluster{{.history_ms = 2000}};
  const auto client = cluster.watch(
    2, {watch_create{.keys = interval_of("a", ""), .start_revision = 4, .wants_progress = true},
        watch_progress{}});
  cluster.put("b");
  cluster.nodes.advance(3s);
  CHECK(client->messages.size() == 1);
  cluster.put("b");
  cluster.nodes.advance(1s);
  REQUIRE(client->messages.size() >= 3);
  CHECK(client->messages[1].revision == 3);
  CHECK(client->messages[2].revision == 3);
}

TEST_CASE("streams that never cancel their watches leave room for others") {
  watched_store cluster{{}, {.watches = 100 * watch_limits::watch_bytes}};
  const std::vector<watch_request> many(200, watch_create{.keys = interval_of("a", "")});
  CHECK(cluster.watch(1, many)->canceled() >= 150);
  for (int i = 0; i < 10; ++i)
    CHECK(cluster.watch(1, many)->canceled() >= 175);
  const auto other = cluster.watch(1, {watch_create{.keys = interval_of("a", "")}});
  CHECK(other->revisions() == std::vector<int64_t>{});
  const auto revision = cluster.put("a");
  CHECK(other->revisions() == std::vector{revision});
}

TEST_CASE("little waits for a client that hangs, and it gets the rest when it goes on") {
  watched_store cluster{{}, {.stream_unsent = 25'000}};
  const auto client =
    cluster.watch(1, std::vector<watch_request>(30, watch_create{.keys = interval_of("a", "")}));
  client->is_stalled = true;
  cluster.put("a", std::string(10'000, 'x'));
  CHECK(client->revisions().size() == 3);
  client->is_stalled = false;
  client->drain();
  cluster.put("a");
  CHECK(client->revisions().size() == 60);
}

TEST_CASE("clients that hang are disconnected when the node's memory for messages is used up") {
  watched_store cluster{{}, {.total_unsent = 25'000}};
  std::vector<std::shared_ptr<recording_sink>> clients;
  for (int i = 0; i < 5; ++i) {
    clients.push_back(cluster.watch(1, {watch_create{.keys = interval_of("large", "")}}));
    clients.back()->is_stalled = i < 4;
  }
  const auto other = cluster.watch(1, {watch_create{.keys = interval_of("small", "")}});
  cluster.put("large", std::string(10'000, 'x'));
  cluster.put("small");
  CHECK(clients[3]->revisions().empty());
  CHECK(other->revisions().size() == 1);
  cluster.nodes.advance(6s);
  CHECK(clients[0]->is_over());
  CHECK_FALSE(clients[4]->is_over());
  CHECK(clients[4]->revisions().size() == 1);
}

} // namespace kv
