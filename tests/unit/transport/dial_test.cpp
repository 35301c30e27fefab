// All places of a peer, and all addresses of a name, get their turn in time.

#include "transport/dial.hpp"

#include "tcp_node.hpp"
#include "transport/resolve_host.hpp"

#include <doctest/doctest.h>

#include <cerrno>
#include <sys/socket.h>

namespace caucus::transport {

namespace {

using namespace std::chrono_literals;

/// A port of this machine that answers nobody, as one behind a firewall: its queue is full.
struct silent_port {
  asio::io_context io;
  tcp::acceptor door{io, {asio::ip::make_address("127.0.0.1"), 0}};
  std::vector<tcp::socket> queued;

  silent_port() {
    REQUIRE(::listen(door.native_handle(), 0) == 0);
    for (int i = 0; i < 3; ++i) {
      auto& one = queued.emplace_back(io);
      one.open(tcp::v4());
      one.native_non_blocking(true);
      const auto to = door.local_endpoint(); // Asio's `connect` would wait for the answer.
      const auto done =
        ::connect(one.native_handle(), to.data(), static_cast<socklen_t>(to.size()));
      REQUIRE((done == 0 || errno == EINPROGRESS));
    }
  }
  [[nodiscard]] endpoint address() const { return {"127.0.0.1", door.local_endpoint().port()}; }
};

/// A port that nobody listens on.
endpoint closed_port() {
  asio::io_context io;
  const tcp::acceptor door{io, {asio::ip::make_address("127.0.0.1"), 0}};
  return {"127.0.0.1", door.local_endpoint().port()};
}

struct open_port {
  asio::io_context io;
  tcp::acceptor door{io, {asio::ip::make_address("127.0.0.1"), 0}};

  [[nodiscard]] endpoint address() const { return {"127.0.0.1", door.local_endpoint().port()}; }
};

struct dialled {
  std::optional<result<dial::reached>> outcome;

  explicit dialled(std::vector<endpoint> places, std::chrono::milliseconds timeout = 20s) {
    asio::io_context io;
    std::make_shared<dial>(io, std::move(places))->start(timeout, [this](auto x) {
      outcome.emplace(std::move(x));
    });
    io.run_for(60s);
    REQUIRE(outcome.has_value());
    if (*outcome)
      (*outcome)->socket.reset(); // Before `io`.
  }
};

} // namespace

TEST_CASE("L-13 a silent place leaves the others their time") {
  const silent_port silent;
  const open_port open;
  // A dial that waits for the timeout of a silent place has no outcome within the test.
  const dialled x{{silent.address(), silent.address(), open.address()}, 1h};
  REQUIRE(x.outcome->ok());
  CHECK((**x.outcome).place == open.address());
}

TEST_CASE("a name that doesn't resolve keeps nobody from the other places") {
  const open_port open;
  const dialled x{{{"host.invalid", 7}, closed_port(), open.address()}};
  REQUIRE(x.outcome->ok());
  CHECK((**x.outcome).place == open.address());
}

TEST_CASE("where nobody answers, each place is named with its reason") {
  const silent_port silent;
  const auto closed = closed_port();
  const dialled x{{silent.address(), closed, {"host.invalid", 7}}, 300ms};
  REQUIRE_FALSE(x.outcome->ok());
  const auto& why = x.outcome->reason().what;
  CAPTURE(why);
  CHECK(x.outcome->reason().code == errc::unreachable);
  CHECK(why.find(to_string(silent.address()) + ": no answer within 300 ms") != why.npos);
  CHECK(why.find(to_string(closed) + ": ") != why.npos);
  CHECK(why.find("host.invalid:7: its name does not resolve") != why.npos);
}

TEST_CASE("who is found at a peer's old address is refused, and the next place is tried") {
  auto patient = quick_limits();
  patient.backoff_min = 60s; // No second attempt helps.
  patient.backoff_max = 60s;
  tcp_node one{1, patient};
  tcp_node two{2};
  tcp_node stranger{3};
  SUBCASE("another node of the cluster") {}
  SUBCASE("a node of another cluster") {
    stranger.identity.cluster = cluster_id{8};
    stranger.identity.node = two.id();
  }
  one.start();
  two.start();
  stranger.start();
  one.links->set_places({{two.id(), {stranger.address(), closed_port(), two.address()}}});
  CHECK(one.wait_up(two));
  CHECK(one.heard.look().up.at(two.id()).directory == two.identity.directory);
}

TEST_CASE("a peer that is nowhere is told of once, by who refused to be it") {
  auto patient = quick_limits();
  patient.backoff_min = 60s;
  patient.backoff_max = 60s;
  tcp_node one{1, patient};
  tcp_node stranger{3};
  one.start();
  stranger.start();
  const auto closed = closed_port();
  one.links->set_places({{node_id{2}, {stranger.address(), closed}}});
  REQUIRE(one.wait_reason(node_id{2}, to_string(closed)));
  const auto downs = one.heard.look().downs;
  REQUIRE(downs.size() == 1);
  CHECK(downs.front().second.code == errc::identity_mismatch);
  CHECK(downs.front().second.what.find("node 3") != std::string::npos);
}

TEST_CASE("a connection that works stays when its peer is said to be elsewhere") {
  tcp_node one{1};
  tcp_node two{2};
  start_linked(one, two);
  one.links->set_places({{two.id(), {closed_port(), two.address()}}});
  one.links->set_places({{two.id(), {closed_port()}}});
  CHECK(one.links->send(two.id(), batch(numbered(1))));
  CHECK(two.wait_messages(1));
  CHECK(one.heard.look().downs.empty());
}

TEST_CASE("a numeric address resolves even after the deadline") {
  for (const endpoint& address : {endpoint{"127.0.0.1", 7}, endpoint{"::1", 7}}) {
    const auto resolved = resolve_host(address, {});
    REQUIRE(resolved);
    CHECK((*resolved == std::vector{address}));
  }
}

} // namespace caucus::transport
