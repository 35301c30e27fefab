#include "actors/links/transport_hub.hpp"
#include "actors/node/node_parts.hpp"
#include "tests/support/function_job.hpp"
#include "tests/support/live_cluster.hpp"
#include "tests/support/no_links.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <caf/send.hpp>
#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

struct hub_fixture {
  hub_fixture() {
    parts.peers->links = std::make_unique<no_links>();
    for (uint64_t group = 1; group <= 3; ++group) {
      auto replica = world.system().spawn(
        [](caf::event_based_actor*, const std::shared_ptr<std::vector<uint64_t>>& heard,
           uint64_t who) -> caf::behavior {
          return {[heard, who](const group_peer_down& x) {
            CHECK(x.peer == node_id{2});
            heard->push_back(who);
          }};
        },
        told, group);
      parts.routing->routes.add(group_id{group}, caf::actor_cast<replica_actor>(replica), 0);
      replicas.push_back(replica);
    }
    hub = world.system().spawn<transport_hub>(static_cast<spelling::run_queue*>(nullptr),
                                              parts.node, parts.peers, parts.routing);
  }
  ~hub_fixture() {
    for (auto& one : replicas)
      caf::anon_send_exit(one, caf::exit_reason::user_shutdown);
    caf::anon_send_exit(hub, caf::exit_reason::user_shutdown);
    parts.routing->routes.clear();
    world.settle();
  }

  virtual_cluster world{{.nodes = 0}};
  const node_parts parts;
  std::shared_ptr<std::vector<uint64_t>> told = std::make_shared<std::vector<uint64_t>>();
  std::vector<caf::actor> replicas;
  transport_actor hub;
};

struct counting_links final : no_links {
  explicit counting_links(std::atomic<size_t>& to) : sent{to} {}

  bool send(node_id, std::vector<caucus::transport::routed_message> messages) override {
    sent += messages.size();
    return true;
  }

  std::atomic<size_t>& sent;
};

} // namespace
} // namespace caucus::testing

CAUCUS_BEGIN_LOCAL_MESSAGES(transport_hub_test, 580)
CAUCUS_LOCAL_MESSAGE(transport_hub_test, std::shared_ptr<std::vector<uint64_t>>)
CAUCUS_END_LOCAL_MESSAGES(transport_hub_test)

namespace caucus::testing {

TEST_CASE_FIXTURE(hub_fixture, "of what a dead link didn't take a group is told what it must say "
                               "again, and of heartbeats and votes nothing") {
  caf::anon_send(hub, transport_send{group_id{1}, {{node_id{2}, raft::heartbeat{}}}});
  caf::anon_send(hub, transport_send{group_id{2}, {{node_id{2}, raft::request_vote{}}}});
  world.settle();
  CHECK(told->empty());

  caf::anon_send(hub, transport_send{group_id{1}, {{node_id{2}, raft::heartbeat{}}}});
  caf::anon_send(hub, transport_send{group_id{3},
                                     {{node_id{2}, raft::append_entries{}},
                                      {node_id{2}, raft::append_entries{}}}});
  world.settle();
  CHECK(*told == std::vector<uint64_t>{3});
}

TEST_CASE("the hub sends all that waited in one turn, however many groups sent it") {
  constexpr size_t groups = 5000;
  caf::actor_system_config config;
  setup(config);
  caf::actor_system system{config};
  std::atomic<size_t> sent{0};
  std::atomic<size_t> sent_in_turn{SIZE_MAX};
  const node_parts parts;
  parts.peers->links = std::make_unique<counting_links>(sent);
  worker thread{system, "test"};
  caf::actor_config hub_config{thread.home()};
  const auto hub =
    caf::actor_cast<transport_actor>(system.spawn_class<transport_hub, caf::no_spawn_options>(
      hub_config, thread.home(), parts.node, parts.peers, parts.routing));
  for (uint64_t group = 1; group <= groups; ++group)
    caf::anon_send(hub, transport_send{group_id{group}, {{node_id{2}, raft::heartbeat_reply{}}}});
  run_on(thread, [&] {
    sent_in_turn = sent.load();
    return true;
  });

  thread.start();
  CHECK(live_cluster::wait_until([&] { return sent_in_turn != SIZE_MAX; }));
  CHECK(sent_in_turn == groups);
  caf::anon_send_exit(hub, caf::exit_reason::user_shutdown);
}

} // namespace caucus::testing
