// HTTP on the port of whole nodes: what their groups make of /readyz, and a program's own handlers.

#include "tests/support/live_cluster.hpp"
#include "tests/support/served_pages.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <future>

namespace caucus::testing {

namespace {

/// Executes everything but the command `break`.
class brittle_machine final : public state_machine {
public:
  apply_result apply(const apply_context&, const shared_bytes& command) override {
    if (command.view() == "break")
      throw std::runtime_error{"broken"};
    return command;
  }
  [[nodiscard]] uint64_t digest() const override { return 0; }
};

machine_factory brittle() {
  return [] { return std::make_unique<brittle_machine>(); };
}

/// Nodes with the group "live" each.
struct open_nodes {
  struct configuration : caf::actor_system_config {
    configuration() { setup(*this); }
  };

  configuration config;
  caf::actor_system system{config};
  live_cluster cluster;

  explicit open_nodes(uint64_t count) : cluster{system, count, brittle()} { cluster.start_all(); }

  [[nodiscard]] http_answer get(uint64_t node, const std::string& path) {
    return ask(cluster.node_of(node).peer_endpoint(), path);
  }
  /// Waits for it.
  void expect_readiness(uint64_t node, const std::string& wanted) {
    std::string told;
    live_cluster::wait_until([&] { return (told = get(node, "/readyz").body) == wanted; });
    CHECK(told == wanted);
  }
};

} // namespace

TEST_CASE("a node is ready once its groups have leaders, and not without their majority") {
  open_nodes x{3};
  for (uint64_t id = 1; id <= 3; ++id)
    x.expect_readiness(id, "ok");
  x.cluster.stop(1);
  x.expect_readiness(3, "ok");
  x.cluster.stop(2);
  x.expect_readiness(3, "group 'live' has no leader\n");
  CHECK(x.get(3, "/livez").body == "ok");
}

TEST_CASE("a node isn't ready without a group that couldn't be opened, or that has stopped there") {
  open_nodes x{1};
  x.expect_readiness(1, "ok");
  auto& node = x.cluster.node_of(1);
  CHECK_FALSE(node.create_group("other", [] { return nullptr; }).ok());
  CHECK(x.get(1, "/readyz").body == "group 'other' isn't open yet, or couldn't be opened\n");
  CHECK(node.create_group("other", brittle()).ok());
  x.expect_readiness(1, "ok");
  x.cluster.propose(1, "break", std::chrono::seconds{20});
  x.expect_readiness(1, "group 'live' is out of service on this node\n");
  CHECK(x.get(1, "/livez").body == "ok");
}

TEST_CASE("a node that has failed says why over HTTP, until it is stopped") {
  open_nodes x{1};
  x.expect_readiness(1, "ok");
  x.cluster.disk(1).on_call([](const disk_call& call) {
    return call.kind == disk_call::kind::sync ? std::optional{error{errc::io_failed, "worn out"}}
                                              : std::nullopt;
  });
  x.cluster.propose(1, "x", std::chrono::seconds{1});
  http_answer told;
  CHECK(live_cluster::wait_until([&] {
    told = x.get(1, "/livez");
    return told.status == "503 Service Unavailable";
  }));
  CHECK(told.has("the node has failed"));
  CHECK(told.has("worn out"));
  x.cluster.stop(1);
}

TEST_CASE("a node that has failed doesn't say for ever that the others are connected") {
  open_nodes x{3};
  const auto tells = [&](const std::string& line) { return x.get(1, "/metrics").has(line); };
  CHECK(live_cluster::wait_until([&] { return tells("caucus_peer_connected{peer=\"3\"} 1"); }));
  x.cluster.disk(1).on_call([](const disk_call& call) {
    return call.kind == disk_call::kind::sync ? std::optional{error{errc::io_failed, "worn out"}}
                                              : std::nullopt;
  });
  x.cluster.propose(1, "x", std::chrono::seconds{1});
  CHECK(live_cluster::wait_until([&] { return !tells("caucus_peer_connected{"); }));
}

TEST_CASE("a removed node isn't ready, and says that it is no member") {
  open_nodes x{3};
  x.expect_readiness(3, "ok");
  caf::scoped_actor self{x.system};
  const change_members without{.changes = {{.kind = member_change_kind::remove, .node = 3}}};
  CHECK(live_cluster::wait_until([&] {
    bool is_removed = false;
    self->request(x.cluster.group(1), std::chrono::seconds{20}, without)
      .receive([&](const outcome& told) { is_removed = told.kind == outcome_kind::committed; },
               [](const caf::error&) {});
    return is_removed;
  }));
  x.expect_readiness(3, "group 'live' doesn't have this node as a member\n");
  CHECK(x.get(1, "/readyz").body == "ok");
}

TEST_CASE("a program's handler answers on the node's port, and is gone when the node has stopped") {
  open_nodes x{1};
  const auto kept = std::make_shared<int>();
  auto node = x.cluster.node_of(1);
  CHECK(node
          .serve_http("/shop",
                      [kept](const http::exchange_ptr& asked) { asked->answer({.body = "open"}); })
          .ok());
  CHECK(x.get(1, "/shop/7").body == "open");
  CHECK(node.serve_http("/shop", nullptr).ok());
  CHECK(kept.use_count() == 1);
  CHECK(x.get(1, "/shop/7").status == "404 Not Found");
  CHECK(node.serve_http("/shop", [kept](const http::exchange_ptr&) {}).ok());
  node.stop();
  CHECK(kept.use_count() == 1);
  CHECK(node.serve_http("/late", [](const http::exchange_ptr&) {}).reason().code == errc::stopping);
}

TEST_CASE("a stop with a limit returns in time and names the HTTP handler that hangs") {
  using namespace std::chrono_literals;
  open_nodes x{1};
  auto node = x.cluster.node_of(1);
  std::promise<void> may_end;
  std::atomic<bool> has_begun{false};
  const auto kept = std::make_shared<int>();
  REQUIRE(node
            .serve_http("/slow",
                        [&, kept](const http::exchange_ptr&) {
                          has_begun = true;
                          may_end.get_future().wait();
                        })
            .ok());
  http_client client{node.peer_endpoint()};
  client.send("GET /slow/1 HTTP/1.1\r\nHost: x\r\n\r\n");
  REQUIRE(live_cluster::wait_until([&] { return has_begun.load(); }));
  const auto stopped = node.stop(1s);
  may_end.set_value();
  REQUIRE_FALSE(stopped.ok());
  CHECK(stopped.reason() == error{errc::timeout, "the HTTP handler of /slow hasn't returned"});
  CHECK(node.stop(20s).ok());
  CHECK(kept.use_count() == 1);
}

} // namespace caucus::testing
