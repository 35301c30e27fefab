// One node asks others for their pages, over connections in memory.

#include "actors/admin/peers/peer_page_client.hpp"

#include "actors/admin/http/page_errors.hpp"
#include "actors/admin/peers/peer_page_connection.hpp"
#include "actors/clients/client_connection.hpp"
#include "actors/node/node_parts.hpp"
#include "caucus/node.hpp"
#include "tests/support/memory_line.hpp"

#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

/// Node 1, and node 2 at port 2, which keeps what it is asked.
struct asked_peer {
  struct configuration : caf::actor_system_config {
    configuration() { setup(*this); }
  };

  configuration config;
  caf::actor_system system{config};
  std::shared_ptr<memory_dialler> dialler = std::make_shared<memory_dialler>();
  std::vector<http::exchange_ptr> requests;
  std::vector<result<std::string>> told;
  const node_parts parts;
  peer_page_client pages{*parts.peers, dialler};

  asked_peer() {
    parts.node->options.id = node_id{1};
    parts.peers->known.set_places({{node_id{2}, {{"old", 9}, {"node", 2}}}}, 5);
    parts.peers->known.note_up(node_id{2}, 10);
    serve_as(node_id{2});
  }
  void serve_as(node_id self) {
    dialler->nodes[2] = [this, self](transport::client_link_ptr link) {
      return std::make_shared<client_connection>(
        client_connection::setup{.system = &system,
                                 .find = {},
                                 .frame_bytes_max = 1000,
                                 .self = self,
                                 .pages = [this](const auto& x) { requests.push_back(x); }},
        std::move(link));
    };
  }
  void ask(const std::string& path, uint64_t who = 2) {
    pages.get(node_id{who}, path, 1s, [this](auto x) { told.push_back(std::move(x)); });
  }
  void expect(errc code, const std::string& part) {
    REQUIRE_FALSE(told.empty());
    REQUIRE_FALSE(told.back().ok());
    CAPTURE(told.back().reason().what);
    CHECK(told.back().reason().code == code);
    CHECK(told.back().reason().what.find(part) != std::string::npos);
  }
};

} // namespace

TEST_CASE("a peer is asked for pages over one connection, and answers in any order") {
  asked_peer x;
  x.ask("/v1/groups/a%20b?after=c");
  x.ask("/v1/status");
  REQUIRE(x.requests.size() == 2);
  CHECK(x.requests[0]->asked().path == "/v1/groups/a%20b");
  CHECK(x.requests[0]->asked().query == "local&after=c");
  CHECK(x.requests[1]->asked().query == "local");
  x.requests[1]->answer({.body = "second"});
  x.requests[0]->answer({.body = "first"});
  REQUIRE(x.told.size() == 2);
  CHECK(*x.told[0] == "second");
  CHECK(*x.told[1] == "first");
  CHECK(x.dialler->lines.size() == 1);
}

TEST_CASE("an error of a peer's page arrives as what it was") {
  asked_peer x;
  x.ask("/v1/groups/no");
  x.requests.at(0)->answer(to_response({errc::no_such_group, "group 'no' isn't open"}));
  x.expect(errc::no_such_group, "group 'no' isn't open");
  x.ask("/v1/groups/no");
  x.requests.at(1)->answer({.status = 502, .body = "<html>"});
  x.expect(errc::unreachable, "status 502");
  x.ask("/long");
  x.requests.at(2)->answer({.body = std::string(1000, 'x')});
  x.expect(errc::reply_lost, "frame-bytes-max 1000");
  x.ask("/stream");
  x.requests.at(3)->write("without end");
  x.expect(errc::invalid_argument, "over HTTP");
  x.ask("/dropped");
  x.requests.clear();
  x.expect(errc::stopping, "dropped");
}

TEST_CASE("a peer that can't answer is an error at once") {
  asked_peer x;
  x.ask("/v1/status", 3);
  x.expect(errc::not_found, "node 3 isn't known to node 1");
  x.ask(std::string(5000, '/'));
  x.expect(errc::invalid_argument, "path");
  x.serve_as(node_id{4});
  x.ask("/v1/status");
  x.expect(errc::identity_mismatch, "this is node 4, not node 2");
  x.parts.peers->known.note_down(node_id{2}, {errc::unreachable, "Connection refused"}, 20);
  x.ask("/v1/status");
  x.expect(errc::unreachable, "node 2 isn't connected: Connection refused");
  CHECK(x.requests.empty());
}

TEST_CASE("questions to a silent peer end in time, and are limited") {
  asked_peer x;
  for (size_t i = 0; i < peer_page_connection::pending_max; ++i)
    x.ask("/v1/status");
  CHECK(x.told.empty());
  x.ask("/v1/status");
  x.expect(errc::proposal_dropped, "questions to answer already");
  x.dialler->run_timers();
  CHECK(x.told.size() == 1 + peer_page_connection::pending_max);
  x.expect(errc::timeout, "node 2 gave no answer within 1000 ms");
  x.requests[0]->answer({.body = "too late"});
  x.ask("/v1/status");
  x.requests.back()->answer({.body = "in time"});
  CHECK(*x.told.back() == "in time");
}

TEST_CASE("a connection that nobody uses is closed, and the next question makes another") {
  asked_peer x;
  x.ask("/v1/status");
  x.requests[0]->answer({.body = "1"});
  x.dialler->run_timers(); // It was used.
  x.ask("/v1/status");
  x.requests[1]->answer({.body = "2"});
  CHECK(x.dialler->lines.size() == 1);
  x.dialler->run_timers();
  x.dialler->run_timers();
  x.ask("/v1/status");
  CHECK(x.dialler->lines.size() == 2);
}

TEST_CASE("whoever waits hears that the peer is lost, or that this node stops") {
  asked_peer x;
  x.ask("/v1/status");
  x.dialler->crash(2);
  x.expect(errc::unreachable, "can't ask node 2: the connection was reset");
  x.serve_as(node_id{2});
  x.ask("/v1/status");
  CHECK(x.told.size() == 1);
  x.pages.close();
  x.expect(errc::stopping, "this node is stopping");
  x.ask("/v1/status");
  CHECK(x.told.size() == 3);
  x.expect(errc::stopping, "this node is stopping");
}

} // namespace caucus::testing
