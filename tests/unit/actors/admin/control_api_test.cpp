// What changes something over HTTP, on whole nodes whose state machines know nothing of it.

#include "caucus/backup.hpp"
#include "tests/support/http_client.hpp"
#include "tests/support/live_cluster.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <doctest/doctest.h>

#include <filesystem>

namespace caucus::testing {

namespace {

using namespace std::chrono_literals;

/// Its state is one large text, and it answers no queries.
class bulky_machine final : public state_machine {
public:
  static constexpr size_t bytes = size_t{3} << 20;

  apply_result apply(const apply_context&, const shared_bytes& command) override {
    state_ = std::string(bytes, command.view().front());
    return command;
  }
  [[nodiscard]] uint64_t digest() const override { return 0; }
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view() const override {
    class view final : public snapshot_view {
    public:
      explicit view(std::string state) : state_{std::move(state)} {}
      result<void> write(snapshot_sink& to) const override {
        return to.write(std::as_bytes(std::span{state_}));
      }

    private:
      std::string state_;
    };
    return std::make_unique<view>(state_);
  }

private:
  std::string state_;
};

struct steered_node {
  struct configuration : caf::actor_system_config {
    configuration() { setup(*this); }
  };

  configuration config;
  caf::actor_system system{config};
  live_cluster cluster;

  explicit steered_node(machine_factory machine = [] { return std::make_unique<bulky_machine>(); })
    : cluster{system, 1, std::move(machine)} {
    cluster.start_all();
    REQUIRE(cluster.wait_for_leader() == 1);
  }

  /// Status line and body. The connection takes more requests.
  std::pair<std::string, std::string>
  post(const std::string& path, const std::string& body,
       const std::string& headers = "Content-Type: application/json\r\n") {
    http_client client{cluster.node_of(1).peer_endpoint()};
    client.send("POST " + path + " HTTP/1.1\r\nHost: x\r\n" + headers
                + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
    return client.read_answer();
  }
};

} // namespace

TEST_CASE("a backup over HTTP has all that was acknowledged, whatever the machine is") {
  steered_node x;
  REQUIRE(x.cluster.propose(1, "a", 20s)->kind == outcome_kind::committed);
  const auto newest = x.cluster.propose(1, "b", 20s);
  REQUIRE(newest->kind == outcome_kind::committed);
  http_client client{x.cluster.node_of(1).peer_endpoint()};
  client.send("GET /v1/groups/live/backup HTTP/1.0\r\nHost: x\r\n\r\n"); // Without chunks.
  const auto head = client.read_to("\r\n\r\n");
  CHECK(head.starts_with("HTTP/1.1 200 OK\r\nContent-Type: application/octet-stream\r\n"));
  CHECK(head.find("filename*=UTF-8''live.backup") != std::string::npos);
  const auto bytes = client.read_rest();
  const auto path = std::filesystem::temp_directory_path()
                    / ("caucus-backup-" + std::to_string(::getpid()) + "-"
                       + std::to_string(x.cluster.node_of(1).peer_endpoint().port));
  const auto written =
    write_backup(path.string(), true, [&](uint64_t offset) -> result<shared_bytes> {
      return shared_bytes::copy_of(std::string_view{bytes}.substr(offset, size_t{1} << 20));
    });
  std::filesystem::remove(path);
  REQUIRE_MESSAGE(written.ok(), written.reason().what);
  CHECK(written->group_name == "live");
  CHECK(written->index.value() >= newest->index);
  CHECK(bytes.find(std::string(1000, 'b')) != std::string::npos);
  CHECK(bytes.size() >= bulky_machine::bytes);
}

TEST_CASE("refusals say what was wrong, in words and by their status") {
  steered_node x;
  const std::string json = "Content-Type: application/json\r\n";
  const auto status = [&](const std::string& path, const std::string& body,
                          const std::string& headers) {
    return x.post(path, body, headers).first.substr(sizeof "HTTP/1.1", 3);
  };
  CHECK(status("/v1/groups/live/snapshot", "{}", json) == "200");
  CHECK(status("/v1/groups/live/snapshot", "{", json) == "400");
  CHECK(status("/v1/groups/live/snapshot", "{}", "") == "400");
  CHECK(status("/v1/groups/live/snapshot", "{}", "Content-Type: text/plain\r\n") == "400");
  CHECK(status("/v1/groups/live/snapshot", "{}", json + "Origin: http://other\r\n") == "403");
  CHECK(status("/v1/groups/live/snapshot", "{}", json + "Origin: http://x\r\n") == "200");
  CHECK(status("/v1/groups/other/snapshot", "{}", json) == "404");
  CHECK(status("/v1/groups/%6cive/snapshot", "{}", json) == "200");
  CHECK(status("/v1/groups/live/backup", "{}", json) == "405");
  CHECK(status("/v1/groups/live/else", "{}", json) == "404");
  const auto refused = x.post("/v1/groups/live/transfer", R"({"to":7})");
  CHECK(refused.first == "HTTP/1.1 409 Conflict");
  CHECK(refused.second.starts_with(R"({"error":"invalid_target","message":")"));
  CHECK(x.post("/v1/groups/other/transfer", "{}").second
        == "{\"error\":\"no_such_group\",\"message\":\"group 'other' isn't open on this node\"}\n");
}

TEST_CASE("a machine without snapshots has no backup, and the answer says so") {
  struct plain_machine final : state_machine {
    apply_result apply(const apply_context&, const shared_bytes& x) override { return x; }
    [[nodiscard]] uint64_t digest() const override { return 0; }
  };
  steered_node x{[] { return std::make_unique<plain_machine>(); }};
  http_client client{x.cluster.node_of(1).peer_endpoint()};
  client.send("GET /v1/groups/live/backup HTTP/1.1\r\nHost: x\r\n\r\n");
  const auto told = client.read_answer();
  CHECK(told.first == "HTTP/1.1 503 Service Unavailable");
  CHECK(told.second.find("no backup: the state machine has no snapshots") != std::string::npos);
}

TEST_CASE("the level of the log changes at run time") {
  steered_node x;
  CHECK(x.post("/v1/log-level", R"({"level":"debug"})").second
        == "{\"node\":1,\"level\":\"debug\",\"was\":\"info\"}\n");
  CHECK(x.post("/v1/log-level", R"({"level":"error"})").second
        == "{\"node\":1,\"level\":\"error\",\"was\":\"debug\"}\n");
  CHECK(x.post("/v1/log-level", R"({"level":"loud"})").first == "HTTP/1.1 400 Bad Request");
}

} // namespace caucus::testing
