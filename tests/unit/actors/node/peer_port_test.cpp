// Where a node listens for its peers, and what it says if they may not find it there.

#include "actors/node/startup/peer_port.hpp"

#include "testing/recording_logger.hpp"
#include "transport/own_address.hpp"

#include <doctest/doctest.h>

namespace caucus::testing {

namespace {

struct listener {
  node_options options;
  recording_logger log;

  explicit listener(const std::string& own, const std::string& other = "10.0.0.2") {
    options.id = node_id{1};
    options.members = {{node_id{1}, {own, 7101}}, {node_id{2}, {other, 7101}}};
  }
  std::string choose() {
    const auto where = choose_peer_port(options, log);
    return where ? to_string(*where) : where.reason().what;
  }
  /// Lines that warn and say what helps.
  size_t warnings(const std::string& event) {
    return log.count("event=" + event) == log.count("--listen") ? log.count("event=" + event) : 0;
  }
};

} // namespace

TEST_CASE("a node that listens on loopback alone warns if others are elsewhere") {
  listener x{"127.0.1.1"};
  SUBCASE("by its own address") {}
  SUBCASE("as it was told") { x.options.listen = {"127.0.1.1", 7101}; }
  CHECK(x.choose() == "127.0.1.1:7101");
  CHECK(x.warnings("listens_on_loopback") == 1);
}

TEST_CASE("nobody is warned where all nodes run on one machine") {
  for (const auto* other : {"127.0.0.1", "localhost", "127.0.1.1"}) {
    listener x{"127.0.1.1", other};
    CHECK(x.choose() == "127.0.1.1:7101");
    CHECK(x.log.count("event=") == 0);
  }
}

TEST_CASE("a node whose own address is another machine's, or unknown, listens on all it has") {
  for (const auto* own : {"192.0.2.1", "host.invalid"}) {
    listener x{own};
    const auto chosen = x.choose();
    CAPTURE(chosen);
    if (transport::has_public_address()) {
      CHECK(chosen.find("--listen 0.0.0.0:7101") != std::string::npos);
    } else {
      CHECK(chosen == "*:7101");
      CHECK(x.warnings("listens_everywhere") == 1);
    }
  }
}

TEST_CASE("--listen decides, also by its port alone") {
  listener x{"127.0.0.1", "127.0.0.1"};
  x.options.listen = {"0.0.0.0", 7201};
  CHECK(x.choose() == "0.0.0.0:7201");
  x.options.listen = {"", 7202};
  CHECK(x.choose() == "127.0.0.1:7202");
}

} // namespace caucus::testing
