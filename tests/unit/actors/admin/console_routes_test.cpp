// The routes that the console reads: /v1/overview and /v1/replicas.

#include "actors/admin/status/overview_page.hpp"
#include "actors/admin/status/replica_map.hpp"
#include "actors/clients/client_connection.hpp"
#include "actors/cluster/records/catalog_copy.hpp"
#include "actors/node/node_parts.hpp"
#include "caucus/node.hpp"
#include "tests/support/memory_line.hpp"
#include "tests/support/served_pages.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

/// A request that keeps its answer.
class console_request final : public http::exchange {
public:
  [[nodiscard]] const http::request& asked() const noexcept override { return request_; }
  [[nodiscard]] std::string_view header(std::string_view) const override { return {}; }
  void answer(http::response x) override { response = std::move(x); }
  size_t write(std::string) override { return 0; }
  void end() override {}
  void on_progress(std::function<void()>) override {}
  [[nodiscard]] bool is_over() const noexcept override { return false; }

  [[nodiscard]] nlohmann::json json() const { return nlohmann::json::parse(response.body); }

  http::response response;

private:
  http::request request_;
};

/// Node 1 serves the overview. The test answers for the nodes 2 and 3.
struct polling_node {
  struct configuration : caf::actor_system_config {
    configuration() { setup(*this); }
  };

  configuration config;
  caf::actor_system system{config};
  std::shared_ptr<memory_dialler> dialler = std::make_shared<memory_dialler>();
  std::map<uint16_t, http::exchange_ptr> polls;
  const node_parts parts;
  peer_page_client peers{*parts.peers, dialler};
  overview_page::clock::time_point now{};
  node_view node = parts.view();
  overview_page page{node, peers, 1, [this] { return now; }};

  polling_node() {
    parts.node->options.id = node_id{1};
    parts.node->environment = std::make_shared<node_environment>();
    parts.node->environment->wall_clock_ns = [] { return int64_t{0}; };
    parts.peers->known.set_places({{node_id{2}, {{"node", 2}}}, {node_id{3}, {{"node", 3}}}}, 0);
    for (uint16_t id = 2; id <= 3; ++id) {
      parts.peers->known.note_up(node_id{id}, 0);
      dialler->nodes[id] = [this, id](transport::client_link_ptr link) {
        return std::make_shared<client_connection>(
          client_connection::setup{.system = &system,
                                   .find = {},
                                   .frame_bytes_max = 100'000,
                                   .self = node_id{id},
                                   .pages = [this, id](const auto& x) { polls[id] = x; }},
          std::move(link));
      };
    }
  }
  ~polling_node() { peers.close(); }
  polling_node(const polling_node&) = delete;
  polling_node& operator=(const polling_node&) = delete;

  std::shared_ptr<console_request> request() {
    auto x = std::make_shared<console_request>();
    page.show({.exchange = x});
    return x;
  }
  void answer_polls(const node_summary& summary) {
    for (const auto& [id, poll] : std::exchange(polls, {}))
      poll->answer({.body = summary.to_json()});
  }
};

group_board::gauge_ptr add_replica(const node_parts& parts, const std::string& name,
                                   raft::role role, uint64_t term = 1) {
  auto gauge = parts.reports->board.add(name);
  gauge->role = role;
  gauge->term = term;
  return gauge;
}

nlohmann::json totals_of(const cluster_overview& x) {
  return nlohmann::json::parse(x.to_json()).at("totals");
}

} // namespace

TEST_CASE("a node's summary counts actors and lag only of the groups that it leads") {
  const node_parts parts;
  for (int i = 0; i < 2500; ++i)
    add_replica(parts, "idle/" + std::to_string(i), raft::role::follower);
  const auto led = add_replica(parts, "led", raft::role::leader);
  led->lag = 7;
  led->last_one = 3;
  add_replica(parts, "cut off", raft::role::leader);
  parts.reports->unready.tell("cut off", unready_groups::lack::majority);
  const std::array shards{parts.reports->actors->add("led", true),
                          parts.reports->actors->add("idle/0", true)};
  for (const auto& shard : shards)
    shard->actors = 10;
  const auto json = node_summary{.groups = node_summary::group_figures::of(parts.view())}.to_json();
  CHECK(json.size() < 400);
  const auto summary = node_summary::read(json);
  REQUIRE(summary.ok());
  CHECK(summary->groups.replicas == 2502);
  CHECK(summary->groups.unready == 1);
  CHECK(summary->groups.leaders == 1);
  CHECK(summary->groups.actors == 10);
  CHECK(summary->groups.lags.at(node_id{3}) == 7);
}

TEST_CASE("the overview counts each group once") {
  const node_summary node{.groups = {.replicas = 6, .leaders = 4}};
  cluster_overview x{.current = {{node_id{1}, node}, {node_id{2}, node}, {node_id{3}, node}}};
  CHECK(totals_of(x)["groups"] == 6);
  CHECK(totals_of(x)["leaders"] == 6);
  CHECK(totals_of(x)["replicas"] == 18);
  x.catalog_groups = 14;
  CHECK(totals_of(x)["groups"] == 14);
  CHECK(totals_of(x)["leaders"] == 12);
}

TEST_CASE("the overview adds up rates, and takes quantiles over the commands of all nodes") {
  node_summary fast{.monotonic_ms = 2000, .commands = 180, .failures = 4};
  fast.latencies.at(3) = 180; // From 0.5 to 1 ms.
  node_summary slow{.monotonic_ms = 1000, .commands = 20};
  slow.latencies.at(9) = 20; // From 50 to 100 ms.
  const auto totals =
    totals_of({.current = {{node_id{1}, fast}, {node_id{2}, slow}},
               .previous = {{node_id{1}, node_summary{}}, {node_id{2}, node_summary{}}}});
  CHECK(totals["commands_per_second"] == 110);
  CHECK(totals["failures_per_second"] == 2);
  CHECK(totals["p50_ms"] == 0.78);
  CHECK(totals["p99_ms"] == 95);
}

TEST_CASE("the overview has no rate across a restart or a long pause") {
  cluster_overview x{.previous = {{node_id{1}, node_summary{.commands = 500}}}};
  for (const auto& now : {node_summary{.started_ms = 1, .monotonic_ms = 1000, .commands = 5},
                          node_summary{.monotonic_ms = 10'001, .commands = 600}}) {
    x.current = {{node_id{1}, now}};
    CHECK(totals_of(x)["nodes_measured"] == 0);
    CHECK(totals_of(x)["commands_per_second"].is_null());
    CHECK(totals_of(x)["p99_ms"].is_null());
  }
}

TEST_CASE("callers of the overview share one poll, and only so many may wait for it") {
  polling_node x;
  const auto first = x.request();
  REQUIRE(x.polls.size() == 2);
  const auto poll = x.polls.at(2);
  for (size_t i = 1; i < overview_page::callers_max; ++i)
    x.request();
  CHECK(x.request()->response.status == 503);
  CHECK(x.polls.at(2) == poll);
  x.answer_polls({});
  CHECK(first->json()["totals"]["nodes_answering"] == 3);
  x.now += overview_page::reuse_max - 1ms;
  CHECK(x.request()->response.body == first->response.body);
  CHECK(x.polls.empty());
  x.now += 1ms;
  const auto second = x.request();
  x.answer_polls({.monotonic_ms = 500, .commands = 10});
  CHECK(second->json()["totals"]["commands_per_second"] == 40);
}

TEST_CASE("the figures of a node that is silent, stopping or confused are unknown, not zero") {
  polling_node x;
  const auto first = x.request();
  x.polls.at(2)->answer({.status = 503, .body = R"({"error":"stopping","message":"it stops"})"});
  x.dialler->run_timers();
  CHECK(first->json()["nodes"][1]["problem"] == "it stops");
  CHECK(first->json()["nodes"][2]["problem"] == "node 3 gave no answer within 1500 ms");
  x.now += 1s;
  x.parts.peers->known.note_down(node_id{3}, {errc::unreachable, "gone"}, 1);
  const auto second = x.request();
  x.polls.at(2)->answer({.body = R"({"commands":"many"})"});
  for (auto body : {first->json(), second->json()}) {
    CHECK(body["totals"]["nodes"] == 3);
    CHECK(body["totals"]["nodes_answering"] == 1);
    for (const size_t row : {1U, 2U})
      for (const auto* figure : {"replicas", "leaders", "lag_entries", "commands_per_second"})
        CHECK(body["nodes"][row].at(figure).is_null());
  }
}

TEST_CASE("the map of replicas believes the newest leader, and marks what it can't know") {
  const node_parts stale;
  add_replica(stale, "orders", raft::role::leader, 1);
  const node_parts current;
  add_replica(current, "orders", raft::role::leader, 2)->lag = 5;
  cluster::catalog_copy catalog;
  cluster::group_record record{.places = {{.node = 1}, {.node = 2}, {.node = 3}}};
  catalog.set("orders", std::make_shared<cluster::group_record>(record));
  record.state = cluster::group_state::closed;
  catalog.set("shut", std::make_shared<cluster::group_record>(record));

  replica_map map{{}};
  map.add_answer(node_id{1}, replica_map::local_json(stale.view(), {}));
  map.add_answer(node_id{2}, replica_map::local_json(current.view(), {}));
  map.add_answer(node_id{3}, std::string{"[]"});
  map.add_catalog(catalog);
  auto groups = nlohmann::json::parse(map.to_json())["groups"];
  CHECK(groups[0]["leader"] == 2);
  CHECK(groups[0]["lag_entries"] == 5);
  CHECK(groups[0]["replicas"][2]["role"] == "unknown");
  CHECK(groups[1]["is_closed"] == true);
  CHECK(groups[1]["leader"].is_null());
  CHECK(groups[1]["replicas"][0]["role"] == "absent");
}

TEST_CASE("the map of replicas is read in pages, also by prefix and with any bytes in names") {
  served_pages x;
  for (const auto* name : {"a\xff", "b", "b\xfe", "b\xff", "c"})
    add_replica(x.parts, name, raft::role::leader);
  const auto get = [&](const std::string& query) {
    return nlohmann::json::parse(x.get("/v1/replicas?" + query).body);
  };
  auto first = get("prefix=b&limit=2");
  REQUIRE(first["groups"].size() == 2);
  CHECK(first["groups"][0]["group"] == "b");
  auto second = get("prefix=b&limit=2&after=" + first["next"].get<std::string>());
  REQUIRE(second["groups"].size() == 1);
  CHECK(second["groups"][0]["encoded"] == "b%FF");
  CHECK(second["next"].is_null());
  for (int i = 0; i < 200; ++i)
    add_replica(x.parts, "many/" + std::to_string(i), raft::role::follower);
  CHECK(get("limit=5000")["groups"].size() == replica_map::limit_max);
  CHECK(get("limit=some")["error"] == "invalid_argument");
}

} // namespace caucus::testing
