// A client's end of a connection, at which a node says what it shouldn't, or nothing more.

#include "actors/clients/remote_replica.hpp"

#include "actors/clients/port_connector.hpp"
#include "caucus/node.hpp"
#include "caucus/node_connector.hpp"
#include "tests/support/memory_line.hpp"
#include "tests/unit/actors/clients/client_samples.hpp"

#include <caf/scoped_actor.hpp>
#include <doctest/doctest.h>

using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

/// A node that answers with what a test wants.
class scripted_node final : public transport::client_listener {
public:
  using script = std::function<void(const client_request&, transport::client_link&)>;

  scripted_node(script says, transport::client_link_ptr link)
    : says_{std::move(says)}, link_{std::move(link)} {}

  bool on_body(std::span<const std::byte> body, const std::shared_ptr<const void>&) override {
    const auto asked = decode_client_request(body);
    REQUIRE(asked.ok());
    CHECK(asked->group == "alice");
    says_(*asked, *link_);
    return true;
  }
  void on_end(const error&) override { link_ = nullptr; }

private:
  const script says_;
  transport::client_link_ptr link_;
};

struct lone_client {
  struct configuration : caf::actor_system_config {
    configuration() { setup(*this); }
  };

  configuration config;
  caf::actor_system system{config};
  caf::scoped_actor self{system};
  std::shared_ptr<memory_dialler> dialler = std::make_shared<memory_dialler>();
  caf::actor replica;
  std::string refusal;

  explicit lone_client(const scripted_node::script& says = {}) {
    if (says)
      dialler->nodes[1] = [=](transport::client_link_ptr link) {
        return std::make_shared<scripted_node>(says, std::move(link));
      };
    connect(dialler);
  }
  void connect(const std::shared_ptr<transport::client_dialler>& by) {
    caf::actor_config how;
    const auto connector =
      caf::actor_cast<caf::actor>(caf::make_actor<port_connector, caf::strong_actor_ptr>(
        system.next_actor_id(), system.node(), &system, how,
        port_connector::setup{"alice", by, 1s}));
    self->request(connector, 5s, connect_to{{"node", 1}})
      .receive(
        [&](const caf::strong_actor_ptr& found) { replica = caf::actor_cast<caf::actor>(found); },
        [&](const caf::error& why) { refusal = render(system, why); });
  }
  /// What two commands have become.
  std::vector<outcome> command_twice() {
    std::vector<outcome> told;
    self->request(replica, 5s, command_batch{{{}, {}}})
      .receive([&](std::vector<outcome>& x) { told = std::move(x); },
               [&](const caf::error& why) { FAIL(render(system, why)); });
    return told;
  }
};

} // namespace

TEST_CASE("an answer to something else, or to too little, ends a client's connection") {
  const auto committed = [](size_t count) {
    return std::vector<outcome>(count, {.kind = outcome_kind::committed});
  };
  std::function<transport::frame(uint64_t)> answer;
  SUBCASE("too few") {
    answer = [=](uint64_t x) { return std::move(encode(x, committed(1), 1 << 20).front()); };
  }
  SUBCASE("too many") {
    answer = [=](uint64_t x) { return std::move(encode(x, committed(3), 1 << 20).front()); };
  }
  SUBCASE("another kind") {
    answer = [](uint64_t x) { return encode(x, outcome{}); };
  }
  SUBCASE("another number") {
    answer = [=](uint64_t x) { return std::move(encode(x + 1, committed(2), 1 << 20).front()); };
  }
  lone_client x{[=](const client_request& asked, transport::client_link& to) {
    to.send(answer(asked.number));
  }};
  x.self->monitor(x.replica);
  const auto told = x.command_twice();
  REQUIRE(told.size() == 2);
  CHECK(told[0].kind == outcome_kind::unknown);
  bool is_down = false;
  x.self->receive([&](const caf::down_msg&) { is_down = true; });
  CHECK(is_down);
}

TEST_CASE("who waits for a node hears at once that the connection has ended, and who comes later") {
  lone_client x{[](const client_request&, transport::client_link& to) {
    to.close({errc::unreachable, "the cable is cut"});
  }};
  for (int tries = 0; tries < 2; ++tries) {
    const auto told = x.command_twice();
    REQUIRE(told.size() == 2);
    CHECK(told[1].reason == errc::leadership_lost);
  }
}

TEST_CASE("a refusal is each command's, and a long answer comes in parts") {
  lone_client x{[](const client_request& asked, transport::client_link& to) {
    if (asked.number == 1) {
      to.send(encode(asked.number, client_refusal{errc::proposal_dropped, "later"}));
      return;
    }
    const outcome large{.kind = outcome_kind::committed,
                        .reply = shared_bytes::copy_of(std::string(50'000, 'x'))};
    for (auto& part : encode(asked.number, std::vector{large, large}, 64 << 10))
      to.send(std::move(part));
  }};
  const auto refused = x.command_twice();
  REQUIRE(refused.size() == 2);
  CHECK(refused[1].kind == outcome_kind::not_executed);
  CHECK(refused[1].detail == "later");
  const auto done = x.command_twice();
  REQUIRE(done.size() == 2);
  CHECK(done[1].reply.size() == 50'000);
}

TEST_CASE("a request that is longer than the node reads is refused with both sizes") {
  size_t requests = 0;
  lone_client x{[&](const client_request& asked, transport::client_link& to) {
    ++requests;
    to.send(encode(asked.number, served_group{{}, 64 << 10}));
  }};
  x.self->request(x.replica, 5s, handlers_request{})
    .receive([](const handler_kinds&) {},
             [&](const caf::error& why) { FAIL(render(x.system, why)); });
  const command large{.payload = shared_bytes::copy_of(std::string(64 << 10, 'x'))};
  std::vector<outcome> told;
  x.self->request(x.replica, 5s, command_batch{{large}})
    .receive([&](std::vector<outcome>& all) { told = std::move(all); }, [](const caf::error&) {});
  REQUIRE(told.size() == 1);
  CHECK(told[0].reason == errc::proposal_too_large);
  CHECK(told[0].detail.find("frame-bytes-max 65536") != std::string::npos);
  CHECK(requests == 1);
}

TEST_CASE("a client's connection ends when nobody uses it any more") {
  bool has_ended = false;
  lone_client x{[](const client_request&, transport::client_link&) {}};
  class last_word final : public transport::client_listener {
  public:
    explicit last_word(bool& told) : told_{told} {}
    bool on_body(std::span<const std::byte>, const std::shared_ptr<const void>&) override {
      return true;
    }
    void on_end(const error&) override { told_ = true; }

  private:
    bool& told_;
  };
  x.dialler->nodes[1] = [&](const transport::client_link_ptr&) {
    return std::make_shared<last_word>(has_ended);
  };
  x.connect(x.dialler);
  CHECK_FALSE(has_ended);
  x.replica = nullptr;
  CHECK(has_ended);
}

TEST_CASE("a node that refuses, and a port that is none of a node's, are told apart") {
  lone_client x;
  CHECK(x.refusal.find("nobody listens") != std::string::npos);
  const auto refusing = std::make_shared<memory_dialler>();
  refusing->refusal = error{errc::identity_mismatch, "this port takes only encrypted connections"};
  x.connect(refusing);
  CHECK(x.refusal.find("takes only encrypted connections") != std::string::npos);
  CHECK(x.refusal.find("published the actor") == std::string::npos);
  refusing->refusal = error{errc::malformed, "wrong magic"};
  x.connect(refusing);
  CHECK(x.refusal.find("isn't a node's port") != std::string::npos);
}

} // namespace caucus::testing
