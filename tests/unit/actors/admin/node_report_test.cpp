// What a node tells about itself, its peers and its groups, as programs read it.

#include "actors/admin/status/group_list.hpp"
#include "tests/support/served_pages.hpp"
#include "tests/support/speed.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace caucus::testing {

namespace {

using lack = unready_groups::lack;

constexpr int64_t ns_per_second = 1'000'000'000;

/// A node with the groups g0000, g0001 and so on, of which every tenth has no leader.
struct node_with_groups : served_pages {
  explicit node_with_groups(size_t groups) {
    for (size_t i = 0; i < groups; ++i) {
      const auto name = name_of(i);
      parts.reports->board.add(name)->committed = i;
      if (i % 10 == 0)
        parts.reports->unready.tell(name, lack::leader);
    }
  }
  static std::string name_of(size_t i) {
    const auto digits = std::to_string(i);
    return "g" + std::string(4 - std::min<size_t>(digits.size(), 4), '0') + digits;
  }
  [[nodiscard]] nlohmann::json read(const std::string& path) const {
    const auto told = get(path);
    CHECK(told.status == "200 OK");
    CHECK(told.has("Content-Type: application/json\r\n"));
    return nlohmann::json::parse(told.body);
  }
};

} // namespace

TEST_CASE("the status tells how the node is, and which others it has lost since when") {
  node_with_groups x{20};
  x.parts.node->options.cluster = "\"shop\xff\"";
  const auto leading = x.parts.reports->board.add("led");
  x.parts.reports->board.count_led(*leading, true);
  x.parts.reports->board.count_executed(7);
  x.parts.reports->unready.tell("broken", lack::service);
  x.parts.peers->known.set_places(
    {{node_id{1}, {{"host1", 7101}}}, {node_id{3}, {{"host3", 7101}}}}, 20 * ns_per_second);
  x.parts.peers->known.note_up(node_id{3}, 30 * ns_per_second);
  x.parts.peers->known.note_up(node_id{1}, 30 * ns_per_second);
  x.parts.peers->known.note_down(node_id{1}, {errc::unreachable, "Connection refused"},
                                 40 * ns_per_second);
  x.parts.peers->known.note_down(node_id{1}, {errc::unreachable, "No route to host"},
                                 45 * ns_per_second); // Another attempt.
  x.now_ns = 50 * ns_per_second;
  const auto told = x.read("/v1/status?local");
  CHECK(told["node"] == 2);
  CHECK(told["cluster"] == "\"shop\xef\xbf\xbd\"");
  CHECK(told["address"] == "host2:7101");
  CHECK(told["time_ms"] == 50'000);
  CHECK(told["state"] == "not_ready");
  CHECK(told["groups"]
        == nlohmann::json{
          {"open", 21}, {"led", 1}, {"without_leader", 2}, {"out_of_service", 1}, {"awake", 0}});
  CHECK(told["executed"] == 7);
  const auto& nodes = told["nodes"];
  REQUIRE(nodes.size() == 3);
  CHECK(nodes[0]["node"] == 1);
  CHECK(nodes[0]["state"] == "silent");
  CHECK(nodes[0]["since_ms"] == 40'000);
  CHECK(nodes[0]["problems"][0] == "node 1 has been silent for 10 s: No route to host");
  CHECK(nodes[1]["state"] == "not_ready");
  CHECK(nodes[1]["problems"] == told["problems"]);
  CHECK(nodes[2]["is_connected"] == true);
  CHECK(nodes[2]["state"] == "unknown");
  CHECK(nodes[2]["since_ms"] == 30'000);
}

TEST_CASE("nobody knows since when a node is silent that was never reached") {
  node_with_groups x{0};
  x.parts.peers->known.set_places({{node_id{3}, {{"host3", 7101}}}}, 20 * ns_per_second);
  x.parts.peers->known.note_down(node_id{3}, {errc::unreachable, "Connection refused"},
                                 30 * ns_per_second);
  const auto told = x.read("/v1/status?local")["nodes"][1];
  CHECK(told["since_ms"] == 0);
  CHECK(told["problems"][0] == "node 3 hasn't answered since node 2 started: Connection refused");
}

TEST_CASE("a wall clock that is set doesn't change for how long a node is silent") {
  node_with_groups x{0};
  x.parts.node->environment->boot_clock_ns = [] { return 50 * ns_per_second; };
  x.parts.peers->known.set_places({{node_id{3}, {{"host3", 7101}}}}, 20 * ns_per_second);
  x.parts.peers->known.note_up(node_id{3}, 30 * ns_per_second);
  x.parts.peers->known.note_down(node_id{3}, {errc::unreachable, "Connection refused"},
                                 40 * ns_per_second);
  x.now_ns = 1'000'000 * ns_per_second;
  const auto told = x.read("/v1/status?local")["nodes"][1];
  CHECK(told["since_ms"] == 999'990'000);
  CHECK(told["problems"][0] == "node 3 has been silent for 10 s: Connection refused");
}

TEST_CASE("a node that is refused isn't silent, and the status says why") {
  node_with_groups x{0};
  x.parts.peers->known.set_places({{node_id{3}, {{"host3", 7101}}}}, 20 * ns_per_second);
  x.parts.peers->known.note_down(node_id{3}, {errc::identity_mismatch, "another data directory"},
                                 30 * ns_per_second);
  const auto told = x.read("/v1/status?local")["nodes"][1];
  CHECK(told["state"] == "refused");
  CHECK(told["is_connected"] == false);
  CHECK(told["problems"][0] == "another data directory");
}

TEST_CASE("of the places where a peer may be, the status has the one that the peer names") {
  served_pages x;
  x.parts.peers->known.set_places({{node_id{3}, {{"old", 7101}, {"new", 7101}}}}, 0);
  x.parts.peers->known.note_up(node_id{3}, 0);
  const node_checks checks{x.view, [&] { return x.health; }};
  const auto address = [&](const std::string& said) {
    node_report::condition how;
    how.address = said;
    return node_report::of(x.view, checks, 0, {{node_id{3}, how}}).nodes.at(node_id{3}).address;
  };
  CHECK(address("new:7101") == "new:7101");
  CHECK(address("0.0.0.0:7101") == "old:7101"); // Nobody else can use that.
  CHECK(address("") == "old:7101");
}

TEST_CASE("a node says whether it has failed, is stopping or ready") {
  served_pages x;
  const auto state = [&] { return nlohmann::json::parse(x.get("/v1/status").body)["state"]; };
  CHECK(state() == "ready");
  x.parts.node->is_stopping = true;
  CHECK(state() == "stopping");
  x.health = {.healthy = false, .reason = "the disk is gone"};
  CHECK(state() == "failed");
}

TEST_CASE("a node that has failed calls only those connected who answer") {
  node_with_groups x{0};
  x.parts.routing->uncommitted =
    std::make_shared<budget>(1); // The metrics tell how much of it is used.
  x.parts.peers->known.note_up(node_id{3},
                               30 * ns_per_second); // Without a place: it can't be asked.
  x.now_ns = 50 * ns_per_second;
  CHECK(x.read("/v1/status")["nodes"][1]["is_connected"] == true);
  CHECK(x.get("/metrics").has("\ncaucus_peer_connected{peer=\"3\"} 1\n"));
  x.parts.peers->hung_up_ns = 40 * ns_per_second;
  const auto lost = x.read("/v1/status")["nodes"][1];
  CHECK(lost["is_connected"] == false);
  CHECK(lost["since_ms"] == 40'000);
  CHECK_FALSE(x.get("/metrics").has("\ncaucus_peer_connected{"));
}

TEST_CASE("groups are told in parts, in the order of their names") {
  const node_with_groups x{25};
  size_t seen = 0;
  for (nlohmann::json told{{"next", ""}}; !told["next"].is_null();) {
    told = x.read("/v1/groups?limit=10&after=" + told["next"].get<std::string>());
    CHECK(told["open"] == 25);
    for (const auto& group : told["groups"]) {
      CHECK(group["group"] == node_with_groups::name_of(seen));
      CHECK(group["committed"] == seen);
      CHECK(group["problem"] == (seen % 10 == 0 ? "has no leader" : ""));
      ++seen;
    }
  }
  CHECK(seen == 25);
  CHECK(x.get("/v1/groups?limit=many").status == "400 Bad Request");
}

TEST_CASE("groups whose names have any bytes are in the next part, too") {
  node_with_groups x{0};
  for (const auto* name : {"caf\xE9-1", "caf\xE9-2", "caf\xF0/3"})
    x.parts.reports->board.add(name);
  std::vector<std::string> asked_after;
  for (nlohmann::json told{{"next", ""}}; !told["next"].is_null();) {
    asked_after.push_back(told["next"]);
    told = x.read("/v1/groups?limit=1&after=" + asked_after.back());
    CHECK(told["groups"].size() == 1);
  }
  CHECK(asked_after == std::vector<std::string>{"", "caf%E9-1", "caf%E9-2"});
}

TEST_CASE("only groups in trouble, also those that couldn't be opened") {
  node_with_groups x{25};
  x.parts.reports->unready.tell("a lost one", lack::start);
  const auto told = x.read("/v1/groups?only=trouble");
  CHECK(told["next"].is_null());
  std::vector<std::string> names;
  for (const auto& group : told["groups"])
    names.push_back(group["group"]);
  CHECK(names == std::vector<std::string>{"a lost one", "g0000", "g0010", "g0020"});
  CHECK(told["groups"][0]["role"] == "");
  CHECK(told["groups"][2]["committed"] == 10);
  CHECK(x.read("/v1/groups?only=trouble&limit=2")["next"] == "g0000");
}

TEST_CASE("a hundred thousand groups don't delay what a node tells") {
  const node_with_groups x{100'000};
  const auto ask_ten_times = [&] {
    for (int i = 0; i < 10; ++i)
      CHECK(x.get("/v1/status").body.find("\"open\":100000") != std::string::npos);
  };
  // A page that is open asks each second.
  check_speed(duration_of(ask_ten_times), std::chrono::milliseconds{200});
  CHECK(x.read("/v1/groups?limit=100000")["groups"].size() == group_list::limit_max);
}

} // namespace caucus::testing
