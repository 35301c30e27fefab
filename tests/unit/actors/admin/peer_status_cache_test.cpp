#include "actors/admin/status/peer_status_cache.hpp"

#include "actors/clients/client_connection.hpp"
#include "actors/node/node_parts.hpp"
#include "caucus/node.hpp"
#include "tests/support/memory_line.hpp"

#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

/// Node 1 looks at the nodes 2 and 3, at the ports 2 and 3.
struct curious_node {
  struct configuration : caf::actor_system_config {
    configuration() { setup(*this); }
  };

  configuration config;
  caf::actor_system system{config};
  std::shared_ptr<memory_dialler> dialler = std::make_shared<memory_dialler>();
  std::vector<http::exchange_ptr> requests;
  const node_parts parts;
  peer_page_client pages{*parts.peers, dialler};
  peer_status_cache::clock::time_point now{};
  peer_status_cache conditions{*parts.peers, pages, [this] { return now; }};
  int answers = 0;

  curious_node() {
    parts.peers->known.set_places({{node_id{2}, {{"node", 2}}}, {node_id{3}, {{"node", 3}}}}, 0);
    for (uint16_t id = 2; id <= 3; ++id) {
      parts.peers->known.note_up(node_id{id}, 0);
      dialler->nodes[id] = [this, id](transport::client_link_ptr link) {
        return std::make_shared<client_connection>(
          client_connection::setup{.system = &system,
                                   .find = {},
                                   .frame_bytes_max = 100'000,
                                   .self = node_id{id},
                                   .pages = [this](const auto& x) { requests.push_back(x); }},
          std::move(link));
      };
    }
  }
  void look() {
    conditions.refresh([this] { ++answers; });
  }
  void answer_all(const std::string& state) {
    for (const auto& x : std::exchange(requests, {}))
      x->answer({.body = R"({"state":")" + state
                         + R"(","address":"there:1","problems":["one",2,"three"]})"});
  }
  std::string state_of(uint64_t id) {
    const auto all = conditions.all();
    const auto found = all.find(node_id{id});
    return found == all.end() ? "none" : found->second.state;
  }
};

} // namespace

TEST_CASE("others are asked how they are at most once a second, and only if somebody looks") {
  curious_node x;
  x.look();
  x.look(); // Waits for the same answers.
  CHECK(x.requests.size() == 2);
  CHECK(x.answers == 0);
  x.answer_all("not_ready");
  CHECK(x.answers == 2);
  CHECK(x.state_of(2) == "not_ready");
  CHECK(x.conditions.all().at(node_id{2}).problems == std::vector<std::string>{"one", "three"});
  CHECK(x.conditions.all().at(node_id{2}).address == "there:1");
  x.now += 999ms;
  x.look();
  CHECK(x.answers == 3);
  CHECK(x.requests.empty());
  x.now += 1ms;
  x.look();
  x.answer_all("ready");
  CHECK(x.answers == 4);
  CHECK(x.state_of(3) == "ready");
}

TEST_CASE("what a node said counts for a while if it doesn't answer") {
  curious_node x;
  x.look();
  x.answer_all("ready");
  x.now += 2s;
  x.look();
  x.dialler->run_timers();
  CHECK(x.answers == 2);
  CHECK(x.state_of(2) == "ready");
  x.now += 3s;
  CHECK(x.state_of(2) == "none");
  x.look();
  x.dialler->run_timers();
  CHECK(x.state_of(2) == "unknown");
  CHECK(x.conditions.all().at(node_id{2}).problems
        == std::vector<std::string>{"node 2 gave no answer within 500 ms"});
}

TEST_CASE("nobody is asked who isn't connected, and nonsense is no condition") {
  curious_node x;
  x.parts.peers->known.note_down(node_id{2}, {errc::unreachable, "gone"}, 1);
  x.look();
  CHECK(x.requests.size() == 1);
  x.answer_all("splendid");
  CHECK(x.state_of(3) == "unknown");
  CHECK(x.state_of(2) == "none");
  x.parts.peers->known.note_down(node_id{3}, {errc::unreachable, "gone"}, 1);
  x.now += 1s;
  x.look();
  CHECK(x.answers == 2);
}

} // namespace caucus::testing
