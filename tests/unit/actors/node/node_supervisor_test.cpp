// Where a node looks for its peers.

#include "actors/node/node_supervisor.hpp"

#include "actors/node/node_parts.hpp"
#include "tests/support/no_links.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <caf/send.hpp>
#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

constexpr node_id moved_node{2};

struct recording_links final : no_links {
  void set_places(const std::map<node_id, std::vector<endpoint>>& now) override { dialled = now; }

  std::map<node_id, std::vector<endpoint>> dialled;
};

/// A node whose options say that its peer is at "new", and whose group believes "old".
struct moved_peer {
  moved_peer() {
    parts.node->options.id = node_id{1};
    parts.node->options.members = {{node_id{1}, {"self", 1}}, {moved_node, {"new", 2}}};
    parts.node->environment = std::make_shared<node_environment>();
    parts.node->environment->log = std::make_shared<recording_logger>();
    parts.node->environment->wall_clock_ns = [] { return int64_t{0}; };
    parts.peers->gate = std::make_unique<feature_gate>(feature_level::newest, 0);
    parts.peers->registry = std::make_unique<peer_registry>(
      parts.node->options.id, std::set<node_id>{}, std::vector<persistence::peer_identity>{});
    auto made = std::make_unique<recording_links>();
    links = made.get();
    parts.peers->links = std::move(made);
    supervisor = world.system().spawn<node_supervisor>(
      static_cast<spelling::run_queue*>(nullptr), parts.node, parts.peers, parts.routing,
      parts.storage,
      node_supervisor::callbacks{.on_new_peer = [](node_id) {},
                                 .on_gone_peer = [](node_id) { return peer_link_actor{}; }},
      recorded_places(parts.node->options, {}));
    tell(group_id{7}, "old");
  }
  ~moved_peer() {
    caf::anon_send_exit(supervisor, caf::exit_reason::user_shutdown);
    world.settle();
  }
  void tell(group_id group, const std::string& place) {
    membership::configuration members;
    members.voters = {node_id{1}, moved_node};
    members.addresses = {{node_id{1}, {"self", 1}}, {moved_node, {place, 2}}};
    const auto told = std::make_shared<const membership::configuration>(std::move(members));
    caf::anon_send(supervisor, node_members{group, told, told});
    world.settle();
  }
  std::vector<std::string> places() {
    world.advance(1s); // Old ones are forgotten after a while.
    std::vector<std::string> hosts;
    for (const auto& x : links->dialled.at(moved_node))
      hosts.push_back(x.host);
    return hosts;
  }

  virtual_cluster world{{.nodes = 0}};
  const node_parts parts;
  recording_links* links = nullptr;
  node_actor supervisor;
};

} // namespace

TEST_CASE_FIXTURE(moved_peer, "a peer is dialled where the groups and where the options say") {
  CHECK(places() == std::vector<std::string>{"new", "old"});
}

TEST_CASE_FIXTURE(moved_peer, "a group that is told late hides no address that another knows") {
  tell(group_id{7}, "newest");
  tell(group_id{8}, "old");
  CHECK(places() == std::vector<std::string>{"new", "newest", "old"});
  tell(group_id{8}, "newest");
  CHECK(places() == std::vector<std::string>{"new", "newest"});
}

} // namespace caucus::testing
