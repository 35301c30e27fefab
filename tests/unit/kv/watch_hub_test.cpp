// The hub beside replicas, and clients that are slow, greedy or ahead of their node.

#include "tests/unit/kv/watched_store.hpp"

#include <caf/send.hpp>
#include <doctest/doctest.h>

namespace {

constexpr int64_t newest_revision = 6;

/// Each revision has put the key `a`.
kv::changes_answer puts_since(int64_t first) {
  kv::changes_answer found{.revision = newest_revision};
  for (auto x = first; x <= newest_revision; ++x)
    found.changes.push_back({x, {{nullptr, kv::make_record({"a", "", x, x, 1, 0})}}});
  return found;
}

using questions = std::vector<std::pair<caf::response_promise, int64_t>>;

/// Tells the past when it gets `watch_look`, in the order of the questions.
caf::behavior late_replica(caf::event_based_actor* self, const std::shared_ptr<questions>& held) {
  return {[self, held](kv::changes_atom, int64_t first) {
            auto promise = self->make_response_promise();
            if (first > newest_revision)
              promise.deliver(puts_since(first));
            else
              held->emplace_back(promise, first);
            return promise;
          },
          [held](kv::watch_look) {
            for (auto& [promise, first] : std::exchange(*held, {}))
              promise.deliver(puts_since(first));
          },
          [](const caucus::command_listener&) {}};
}

} // namespace

TEST_CASE("a watch that reuses an id skips nothing for the answer to its predecessor") {
  caucus::testing::virtual_cluster world{{.nodes = 0}};
  const auto replica = world.system().spawn(late_replica, std::make_shared<questions>());
  const caf::actor hub = world.system().spawn<kv::watch_hub>(
    caf::actor_cast<kv::store_actor>(replica), caf::actor_cast<caucus::group_actor>(replica),
    std::make_shared<kv::led_node>());
  const auto client = std::make_shared<kv::recording_sink>();
  const auto since = [](int64_t revision) {
    return kv::watch_create{.id = 7, .keys = kv::interval_of("a", ""), .start_revision = revision};
  };
  caf::anon_send(hub, kv::watch_open{client, {since(5), kv::watch_cancel{7}, since(2)}});
  world.settle();
  CHECK(client->revisions().empty());
  caf::anon_send(replica, kv::watch_look{});
  world.settle();
  CHECK(client->revisions() == std::vector<int64_t>{2, 3, 4, 5, 6});
  client->disconnect();
  for (const auto& x : {hub, replica})
    caf::anon_send_exit(x, caf::exit_reason::user_shutdown);
  world.settle();
}

namespace kv {

using namespace std::chrono_literals;

TEST_CASE("an open watch gets a revision that the history has no room for") {
  watched_store x{{.history_bytes_max = 1000}};
  x.put("old", std::string(5000, 'x'));
  const auto client = x.watch(1, {watch_create{.keys = interval_of("a", "z")}});
  x.send(erase_request{.key = "old"});
  for (int i = 0; i < 3; ++i)
    x.send(put_request{.key = "busy"});
  x.send(compact_atom_v, int64_t{6});
  x.nodes.advance(1s);
  CHECK(client->revisions() == std::vector<int64_t>{3, 4, 5, 6});
  CHECK(x.watch(1, {watch_create{.keys = interval_of("a", "z"), .start_revision = 3}})->canceled()
        == 1);
  x.nodes.advance(4s);
  CHECK(x.ask<changes_answer>(changes_atom_v, int64_t{0}).oldest == 6); // Freed without a write.
}

TEST_CASE("no progress is told that lies before the start of a watch") {
  watched_store x{{.history_ms = 2000}};
  const auto client = x.watch(
    2, {watch_create{.keys = interval_of("a", ""), .start_revision = 4, .wants_progress = true},
        watch_progress{}});
  x.put("b");
  x.nodes.advance(3s);
  CHECK(client->messages.size() == 1);
  x.put("b");
  x.nodes.advance(1s);
  REQUIRE(client->messages.size() >= 3);
  CHECK(client->messages[1].revision == 3);
  CHECK(client->messages[2].revision == 3);
}

TEST_CASE("streams that never cancel their watches leave room for others") {
  watched_store x{{}, {.watches = 100 * watch_limits::watch_bytes}};
  const std::vector<watch_request> many(200, watch_create{.keys = interval_of("a", "")});
  CHECK(x.watch(1, many)->canceled() >= 150);
  for (int i = 0; i < 10; ++i)
    CHECK(x.watch(1, many)->canceled() >= 175);
  const auto other = x.watch(1, {watch_create{.keys = interval_of("a", "")}});
  CHECK(other->revisions() == std::vector<int64_t>{});
  const auto revision = x.put("a");
  CHECK(other->revisions() == std::vector{revision});
}

TEST_CASE("little waits for a client that hangs, and it gets the rest when it goes on") {
  watched_store x{{}, {.stream_waiting = 25'000}};
  const auto client =
    x.watch(1, std::vector<watch_request>(30, watch_create{.keys = interval_of("a", "")}));
  client->hangs = true;
  x.put("a", std::string(10'000, 'x'));
  CHECK(client->revisions().size() == 3);
  client->hangs = false;
  client->go_on();
  x.put("a");
  CHECK(client->revisions().size() == 60);
}

TEST_CASE("clients that hang are disconnected when the node's memory for messages is used up") {
  watched_store x{{}, {.all_waiting = 25'000}};
  std::vector<std::shared_ptr<recording_sink>> clients;
  for (int i = 0; i < 5; ++i) {
    clients.push_back(x.watch(1, {watch_create{.keys = interval_of("large", "")}}));
    clients.back()->hangs = i < 4;
  }
  const auto other = x.watch(1, {watch_create{.keys = interval_of("small", "")}});
  x.put("large", std::string(10'000, 'x'));
  x.put("small");
  CHECK(clients[3]->revisions().empty());
  CHECK(other->revisions().size() == 1);
  x.nodes.advance(6s);
  CHECK(clients[0]->is_over());
  CHECK_FALSE(clients[4]->is_over());
  CHECK(clients[4]->revisions().size() == 1);
}

} // namespace kv
