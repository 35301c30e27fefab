// `caucus::connect` by an actor's name, over real sockets: the members' own addresses are enough.

#include "caucus/connect.hpp"
#include "tests/support/account.hpp"
#include "tests/support/live_cluster.hpp"
#include "tests/support/virtual_cluster.hpp"

#include <caf/io/middleman.hpp>
#include <doctest/doctest.h>

#include <memory>

using namespace account_example;
using namespace std::chrono_literals;

namespace caucus::testing {

namespace {

/// Without a module of CAF's.
struct bare_system {
  struct configuration : caf::actor_system_config {
    configuration() { setup(*this); }
  };

  configuration config;
  caf::actor_system system{config};
};

struct open_bank {
  bare_system here;
  live_cluster nodes{here.system, 3, [] { return std::make_unique<tally_machine>(); }};
  std::vector<std::string> addresses;

  open_bank() {
    nodes.start_all();
    for (uint64_t id = 1; id <= 3; ++id) {
      nodes.node_of(id).spawn_replicated("alice", make_account());
      addresses.push_back(to_string(nodes.node_of(id).peer_endpoint()));
    }
  }
};

/// What a program hears that asks for its balance.
std::string refusal_of(caf::actor_system& system, const account_actor& whom) {
  std::string told;
  caf::scoped_actor self{system};
  self->request(whom, 10s, balance_atom_v)
    .receive([](int64_t) {}, [&](const caf::error& why) { told = render(system, why); });
  return told;
}

void check_says(const std::string& text, std::string_view part) {
  INFO(text);
  CHECK(text.find(part) != std::string::npos);
}

} // namespace

TEST_CASE("a program without CAF's network talks to an actor by its members' own addresses") {
  open_bank bank;
  bare_system outside;
  const auto alice = connect<account_actor>(outside.system, "alice", bank.addresses);
  caf::scoped_actor self{outside.system};
  int64_t expected = 0;
  const auto deposit = [&] {
    self->request(alice, 20s, deposit_atom_v, int64_t{1})
      .receive([&](int64_t x) { CHECK(x == ++expected); },
               [&](const caf::error& why) { FAIL(render(outside.system, why)); });
  };
  for (int i = 0; i < 100; ++i)
    deposit();
  bank.nodes.stop(1); // Which it talks to: it is the first of the addresses.
  for (int i = 0; i < 100; ++i)
    deposit();
  self->request(alice, 20s, balance_atom_v)
    .receive([&](int64_t x) { CHECK(x == 200); },
             [&](const caf::error& why) { FAIL(render(outside.system, why)); });
}

TEST_CASE("a program without a node hears why it finds no actor") {
  open_bank bank;
  bare_system outside;
  const auto refusal = [&](const std::string& name, std::vector<std::string> where) {
    return refusal_of(outside.system,
                      connect<account_actor>(outside.system, name, std::move(where), 3s));
  };
  check_says(refusal("bob", bank.addresses), "has no replicated actor 'bob'");
  check_says(refusal("", bank.addresses), "1 to 255 bytes");
  check_says(refusal("alice", {}), "no address");
}

TEST_CASE("a program that expects other results than the nodes' has hears which, and what to do") {
  open_bank bank;
  bare_system outside;
  using wrong_result = interface<caf::result<uint32_t>(balance_atom)>;
  const auto alice = connect<wrong_result>(outside.system, "alice", bank.addresses, 3s);
  const auto told =
    refusal_of(outside.system, caf::actor_cast<account_actor>(caf::actor_cast<caf::actor>(alice)));
  check_says(told, "answers balance with int64, and this program expects uint32");
  check_says(told, "the same interface");
}

#if CAUCUS_CAF_VERSION < 1800 // Later, what one system of a process knows all do.
TEST_CASE("a program that isn't set up hears so, and one at the wrong port which it is") {
  caf::actor_system_config without_messages;
  caf::actor_system plain{without_messages};
  check_says(refusal_of(plain, connect<account_actor>(plain, "alice", {"127.0.0.1:1"})),
             "caucus::setup");

  caf::actor_system_config with_network;
  spelling::load<caf::io::middleman>(with_network);
  setup(with_network);
  caf::actor_system publishing{with_network};
  const auto someone =
    publishing.spawn([](caf::event_based_actor*,
                        int64_t x) -> caf::behavior { return {[x](balance_atom) { return x; }}; },
                     int64_t{0});
  const auto port = publishing.middleman().publish(someone, 0, "127.0.0.1");
  REQUIRE(port);
  bare_system outside;
  check_says(
    refusal_of(outside.system, connect<account_actor>(outside.system, "alice",
                                                      {"127.0.0.1:" + std::to_string(*port)}, 3s)),
    "isn't a node's port");
  caf::anon_send_exit(someone, caf::exit_reason::user_shutdown);
}
#endif

} // namespace caucus::testing
