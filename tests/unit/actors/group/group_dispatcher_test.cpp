// Lists between the stages of a node: what many groups do in one turn travels together.

#include "actors/group/group_replica.hpp"
#include "actors/links/inbound.hpp"
#include "actors/node/node_parts.hpp"
#include "actors/node/startup/group_founding.hpp"
#include "tests/support/elected_cluster.hpp"

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

constexpr size_t group_count = 40;

std::string name_of(size_t group) { return "group-" + std::to_string(group); }

/// Three nodes with many groups, each of which has executed a command.
struct many_groups_cluster : elected_cluster {
  explicit many_groups_cluster(uint64_t workers = 1)
    : elected_cluster{{.adjust = [workers](node_options& x) { x.workers = workers; }}} {
    for (size_t i = 0; i < group_count; ++i)
      for (uint64_t id = 1; id <= size(); ++id)
        replicas[i].emplace(id, *node_of(id).groups().create_group(name_of(i), machine()));
    for (const auto& one : replicas)
      REQUIRE(run_until([&] { return virtual_nodes::leader(one) != 0; }));
    command_each();
  }

  void command_each() {
    recording_client client{system()};
    for (const auto& one : replicas)
      client.propose(one.at(1), "x");
    REQUIRE(run_until([&] { return client.answered() == group_count; }));
    CHECK(client.committed() == group_count);
  }

  std::array<std::map<uint64_t, group_actor>, group_count> replicas;
};

} // namespace

TEST_CASE("with any number of workers, all get groups and all replicas execute all commands") {
  for (const uint64_t workers : {1U, 2U, 3U}) {
    many_groups_cluster cluster{workers};
    cluster.command_each();
    cluster.advance(1s);
    std::set<size_t> used;
    for (size_t i = 0; i < group_count; ++i) {
      used.insert(cluster.node_of(1).parts().routing->worker_of(hash_group(name_of(i), 1)));
      for (const auto& [id, replica] : cluster.replicas.at(i))
        CHECK(cluster.status(replica).machine == R"({"count":2})");
    }
    CHECK(used.size() == workers);
  }
}

TEST_CASE("a replica that is stuck keeps only its own messages' share of the inbound budget") {
  many_groups_cluster cluster;
  cluster.settle();
  const auto& parts = cluster.node_of(1).parts();
  auto& stuck = dynamic_cast<group_replica&>(
    *caf::actor_cast<caf::abstract_actor*>(parts.routing->routes.find(hash_group(name_of(0), 1))));
  REQUIRE(stuck.try_claim());

  // No core accepts a message of term 0, so these change nothing.
  std::vector<transport::routed_message> frame;
  for (size_t i = 0; i < group_count; ++i)
    frame.push_back({hash_group(name_of(i), 1), raft::heartbeat{}});
  inbound{*parts.node, *parts.peers, *parts.routing, *parts.storage}.on_messages(node_id{2}, frame);
  const auto whole_frame = parts.routing->inbound->used();
  cluster.settle();
  CHECK(parts.routing->inbound->used() > 0);
  CHECK(parts.routing->inbound->used() < whole_frame / 4);

  stuck.schedule();
  cluster.settle();
  CHECK(parts.routing->inbound->used() == 0);
}

TEST_CASE("a commit index that no append takes along reaches the log with the next tick") {
  elected_cluster cluster{{.nodes = 1}};
  recording_client client{cluster.system()};
  const auto index = cluster.wait_for(client, client.propose(cluster.group(1), "x")).index;
  const auto staged = cluster.node_of(1).parts().node->metrics->log_bytes.load();
  const auto batches = cluster.node_of(1).parts().node->metrics->log_batches.load();
  REQUIRE(index > 0);
  cluster.advance(std::chrono::milliseconds{cluster.node_of(1).parts().node->options.tick_ms});
  CHECK(cluster.node_of(1).parts().node->metrics->log_bytes > staged);
  CHECK(cluster.node_of(1).parts().node->metrics->log_batches == batches);
}

TEST_CASE("the death of a dispatcher takes the node out of service, and the node still stops") {
  many_groups_cluster cluster;
  caf::anon_send_exit(cluster.node_of(1).parts().routing->dispatchers.front().actor(),
                      caf::exit_reason::kill);
  cluster.settle();
  CHECK(cluster.health(1).reason.find("dispatcher") != std::string::npos);
  cluster.stop(1);
  CHECK(cluster.start(1).ok());
}

} // namespace caucus::testing
