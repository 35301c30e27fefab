// A peer counts once its directory is durably known, and only that one.

#include "actors/links/inbound.hpp"
#include "actors/node/node_parts.hpp"
#include "tests/support/no_links.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

/// Remembers who was confirmed.
struct fake_links final : no_links {
  void confirm_peer(node_id, directory_id directory) override { confirmed.push_back(directory); }
  void adopt(const membership::founding& x) override { adopted.push_back(x); }

  std::vector<directory_id> confirmed;
  std::vector<membership::founding> adopted;
};

/// A node's surroundings with a log that is done when the test says so.
struct pinning_fixture {
  using pins = std::vector<wal_pin_peer>;

  pinning_fixture() {
    remember({}, {});
    parts.node->environment = std::make_shared<node_environment>();
    parts.node->environment->log = log;
    parts.node->environment->wall_clock_ns = [] { return 0; };
    auto made = std::make_unique<fake_links>();
    links = made.get();
    parts.peers->links = std::move(made);
    parts.peers->past =
      std::make_unique<own_past>(directory_id{11}, std::nullopt, std::set<node_id>{}, false);
    parts.peers->gate =
      std::make_unique<feature_gate>(feature_level::newest, feature_level::newest);
    parts.storage->wal = world.system().spawn(
      [](wal_writer_actor::pointer,
         const std::shared_ptr<pins>& kept) -> wal_writer_actor::behavior_type {
        return {[](const wal_append_all&) {},
                [](const wal_append&) {},
                [](const wal_describe&) {},
                [](const wal_mark&) {},
                [](const wal_usage&) {},
                [](const wal_collect&) {},
                [kept](const wal_pin_peer& x) { kept->push_back(x); },
                [](wal_flush) {},
                [](wal_reserve) {},
                [](wal_confirm) {},
                [](wal_close) {},
                [](const wal_release&) {}};
      },
      asked);
    listener.add_link(node_id{}, peer_link_actor{});
  }
  ~pinning_fixture() { caf::anon_send_exit(parts.storage->wal, caf::exit_reason::user_shutdown); }

  /// What the node's own log knew at its start.
  void remember(const std::vector<persistence::peer_identity>& peers,
                const membership::founding& founding) {
    parts.peers->registry = std::make_unique<peer_registry>(
      node_id{1}, std::set<node_id>{node_id{1}, node_id{2}, node_id{3}}, peers, founding);
  }
  static transport::node_identity peer(uint64_t directory, uint64_t id = 2,
                                       const membership::founding& founding = {}) {
    return {cluster_id{1}, node_id{id}, directory_id{directory},
            boot_count{1}, founding,    {.speaks = feature_level::oldest}};
  }
  void sync() {
    world.settle();
    for (auto& one : std::exchange(*asked, {}))
      one.done();
  }

  virtual_cluster world{{.nodes = 0}};
  std::shared_ptr<recording_logger> log = std::make_shared<recording_logger>();
  const node_parts parts;
  fake_links* links = nullptr;
  std::shared_ptr<pins> asked = std::make_shared<pins>();
  inbound listener{*parts.node, *parts.peers, *parts.routing, *parts.storage};
};

} // namespace
} // namespace caucus::testing

CAUCUS_BEGIN_LOCAL_MESSAGES(peer_pinning_test, 575)
CAUCUS_LOCAL_MESSAGE(peer_pinning_test, std::shared_ptr<std::vector<caucus::wal_pin_peer>>)
CAUCUS_END_LOCAL_MESSAGES(peer_pinning_test)

namespace caucus::testing {

TEST_CASE_FIXTURE(pinning_fixture, "a new peer is confirmed once its directory is durably known") {
  REQUIRE(listener.on_hello(peer(21)).ok());
  listener.on_peer_up(peer(21));
  world.settle();
  CHECK(links->confirmed.empty());
  sync();
  CHECK(links->confirmed == std::vector{directory_id{21}});
  listener.on_peer_up(peer(21));
  CHECK(asked->empty());
  CHECK(links->confirmed.size() == 2);
}

TEST_CASE_FIXTURE(pinning_fixture,
                  "S-68 of two directories of a new peer within one sync only the first gets in") {
  REQUIRE(listener.on_hello(peer(21)).ok());
  SUBCASE("the second says hello later") {
    listener.on_peer_up(peer(21));
    CHECK_FALSE(listener.on_hello(peer(22)).ok());
    CHECK(listener.on_hello(peer(21)).ok()); // The first again: it lost its connection.
  }
  SUBCASE("both said hello before") {
    REQUIRE(listener.on_hello(peer(22)).ok());
    listener.on_peer_up(peer(21));
    listener.on_peer_up(peer(22));
  }
  sync();
  CHECK(links->confirmed == std::vector{directory_id{21}});
  CHECK_FALSE(listener.on_hello(peer(22)).ok());
  CHECK(listener.on_hello(peer(21)).ok());
}

TEST_CASE_FIXTURE(pinning_fixture, "a peer below level 14 is refused with the way to upgrade") {
  auto old = peer(21);
  old.said.speaks = 13;
  const auto refused = listener.on_hello(old);
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.reason().code == errc::version_mismatch);
  CHECK(refused.reason().what.starts_with("node 2 speaks feature level 13"));
  CHECK(refused.reason().what.contains("first upgrade all of them to release 0.3.0"));
}

// -- whose cluster it is

namespace {
const auto ours = membership::founded_by({node_id{1}, node_id{2}, node_id{3}});
const auto theirs = membership::founded_by({node_id{2}});
} // namespace

TEST_CASE_FIXTURE(pinning_fixture, "a peer of a cluster that others founded is refused for good") {
  remember({}, ours);
  auto refused = listener.on_hello(peer(21, 2, theirs));
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.reason().code == errc::identity_mismatch);
  CHECK(refused.reason().what
        == "node 2 belongs to a cluster founded by 2, but node 1 belongs to one of the same name "
           "founded by 1,2,3: stop the node that should have joined the other's cluster, and "
           "start it on an empty directory, with --join-at or --join. Keep its old directory, "
           "which may have the only copy of some commands");
  CHECK(listener.on_hello(peer(21, 2, ours)).ok());
  CHECK(listener.on_hello(peer(31, 3)).ok()); // It is to join and has met nobody.
}

TEST_CASE_FIXTURE(pinning_fixture, "a joining node's first member tells it its cluster, durably, "
                                   "before a message of it is delivered") {
  SUBCASE("whose directory is new to it") {}
  SUBCASE("whose directory it knows already") { remember({{node_id{2}, directory_id{21}}}, {}); }
  REQUIRE(listener.on_hello(peer(21, 2, ours)).ok());
  listener.on_peer_up(peer(21, 2, ours));
  world.settle();
  REQUIRE(asked->size() == 1);
  CHECK(asked->front().founding == ours);
  CHECK(links->adopted.empty());
  CHECK(links->confirmed.empty());
  sync();
  CHECK(links->adopted == std::vector{ours});
  CHECK(links->confirmed == std::vector{directory_id{21}});
  // Once is enough.
  REQUIRE(listener.on_hello(peer(31, 3, ours)).ok());
  listener.on_peer_up(peer(31, 3, ours));
  sync();
  CHECK(links->adopted.size() == 1);
  CHECK(links->confirmed.size() == 2);
  CHECK_FALSE(listener.on_hello(peer(31, 3, theirs)).ok());
}

TEST_CASE_FIXTURE(pinning_fixture,
                  "of two clusters' members within one sync a joining node heeds the first only") {
  REQUIRE(listener.on_hello(peer(21, 2, ours)).ok());
  SUBCASE("the second says hello later") {
    listener.on_peer_up(peer(21, 2, ours));
    CHECK_FALSE(listener.on_hello(peer(31, 3, theirs)).ok());
  }
  SUBCASE("both said hello before") {
    REQUIRE(listener.on_hello(peer(31, 3, theirs)).ok());
    listener.on_peer_up(peer(21, 2, ours));
    listener.on_peer_up(peer(31, 3, theirs));
  }
  sync();
  CHECK(links->adopted == std::vector{ours});
  CHECK(links->confirmed == std::vector{directory_id{21}});
  CHECK_FALSE(listener.on_hello(peer(31, 3, theirs)).ok());
}

TEST_CASE_FIXTURE(pinning_fixture,
                  "a second member of the cluster waits until it is durably known") {
  remember({{node_id{2}, directory_id{21}}, {node_id{3}, directory_id{31}}}, {});
  listener.on_peer_up(peer(21, 2, ours));
  listener.on_peer_up(peer(31, 3, ours));
  CHECK(links->confirmed.empty());
  sync();
  CHECK(links->confirmed == std::vector{directory_id{21}, directory_id{31}});
}

// -- a peer that has lost its directory

namespace {
transport::node_identity blank_peer(uint64_t directory) {
  auto x = pinning_fixture::peer(directory);
  x.said.replaces = directory_id{20};
  x.said.is_blank = true;
  return x;
}
} // namespace

TEST_CASE_FIXTURE(pinning_fixture, "O-08 a peer's new directory gets in") {
  remember({{node_id{2}, directory_id{21}}}, ours);
  SUBCASE("but not while the one that is known is connected") {
    listener.on_peer_up(peer(21));
    auto refused = listener.on_hello(blank_peer(22));
    REQUIRE_FALSE(refused.ok());
    CHECK(refused.reason().what.find("are there two nodes 2?") != std::string::npos);
    CHECK(listener.introduce(node_id{2}).knows == directory_id{}); // It isn't a replacement.
    listener.on_peer_down(node_id{2}, {errc::unreachable, "gone"});
    refused = listener.on_hello(blank_peer(22)); // The known one may be restarting.
    REQUIRE_FALSE(refused.ok());
    CHECK(refused.reason().what.find("stop one of the two") != std::string::npos);
    CHECK(listener.introduce(node_id{2}).knows == directory_id{});
    CHECK(listener.on_hello(peer(21)).ok());
    world.advance(std::chrono::seconds{15});
    CHECK(listener.introduce(node_id{2}).knows == directory_id{21});
    CHECK(listener.on_hello(blank_peer(22)).ok());
  }
  SUBCASE("and then the lost one is refused") {
    REQUIRE(listener.on_hello(blank_peer(22)).ok());
    listener.on_peer_up(blank_peer(22));
    sync();
    CHECK(links->confirmed == std::vector{directory_id{22}});
    listener.on_peer_down(node_id{2}, {errc::unreachable, "gone"});
    auto lost = peer(21);
    lost.said.knows = directory_id{11}; // It has met this node.
    auto refused = listener.on_hello(lost);
    REQUIRE_FALSE(refused.ok());
    CHECK(refused.reason().what.find("Stop node 2 and keep its directory") != std::string::npos);
  }
  SUBCASE("a directory that votes says which one it replaces") {
    auto healed = blank_peer(22);
    healed.said.is_blank = false;
    CHECK_FALSE(listener.on_hello(healed).ok());
    healed.said.replaces = directory_id{21};
    CHECK(listener.on_hello(healed).ok());
  }
}

TEST_CASE_FIXTURE(pinning_fixture, "O-08 a node that began empty hears that it had a directory") {
  const directory_id own{11};
  parts.node->options.id = node_id{1};
  parts.peers->past =
    std::make_unique<own_past>(own, own, std::set<node_id>{node_id{2}, node_id{3}}, true);
  const auto knowing = [](uint64_t id, uint64_t directory) {
    auto x = peer(10 * id + 1, id);
    x.said.knows = directory_id{directory};
    return x;
  };
  SUBCASE("from who refuses it: it is the replacement, durably, before it says so") {
    listener.on_introduction(knowing(2, 10));
    world.settle();
    REQUIRE(asked->size() == 1);
    CHECK(asked->front().peer == persistence::peer_identity{node_id{1}, directory_id{10}});
    CHECK_FALSE(parts.peers->past->is_blank());
    sync();
    CHECK(parts.peers->past->is_blank());
    CHECK(listener.introduce(node_id{2}).replaces == directory_id{10});
  }
  SUBCASE("from nobody: it is the first, once all have said so and it has listened") {
    listener.on_peer_up(knowing(2, 0));
    sync();
    CHECK_FALSE(parts.peers->past->is_first());
    listener.on_peer_up(knowing(3, 11)); // Met since it began.
    sync();
    CHECK_FALSE(parts.peers->past->is_first()); // A node that isn't listed may still dial it.
    listener.end_listening();
    sync();
    CHECK(parts.peers->past->is_first());
  }
}

TEST_CASE_FIXTURE(pinning_fixture, "two joining nodes meet before either knows its cluster") {
  REQUIRE(listener.on_hello(peer(21)).ok());
  listener.on_peer_up(peer(21));
  sync();
  CHECK(links->adopted.empty());
  CHECK(links->confirmed == std::vector{directory_id{21}});
}

} // namespace caucus::testing
