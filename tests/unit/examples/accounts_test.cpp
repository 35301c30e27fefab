// The tests of a user's named actors, with a cluster in virtual time.

#include "apps/examples/accounts.hpp"

#include <caucus/local_messages.hpp>
#include <caucus/testing.hpp>
#include <doctest/doctest.h>

namespace accounts {

using namespace std::chrono_literals;

#if CAUCUS_CAF_VERSION >= 1800 // It wants to know the messages before there is a system.
const bool is_registered = caucus::spelling::register_early<caf::id_block::accounts>();
#endif

struct three_nodes {
  three_nodes() { nodes.offer_actors("account", make_account(), {.shards = 4}); }

  account_actor account(const std::string& name, uint64_t node = 1) {
    return nodes.node(node).actor<account_actor>("account", name);
  }
  int64_t balance(const std::string& name) { return *nodes.ask(account(name), balance_atom_v); }

  caucus::testing::cluster nodes{{.seed = 7}};
};

TEST_CASE_FIXTURE(three_nodes, "a transfer arrives once, although all nodes crash right after it") {
  CHECK(nodes.ask(account("alice"), deposit_atom_v, 100) == 100);
  CHECK(nodes.ask(account("alice", 2), transfer_atom_v, "bob", 30) == 70);
  for (const uint64_t id : {1U, 2U, 3U})
    nodes.crash(id);
  for (const uint64_t id : {1U, 2U, 3U})
    nodes.start(id);
  nodes.advance(10s);
  CHECK(balance("alice") == 70);
  CHECK(balance("bob") == 30);
}

TEST_CASE_FIXTURE(three_nodes, "money that an account refuses comes back") {
  nodes.ask(account("bob"), deposit_atom_v, balance_max);
  nodes.ask(account("alice"), deposit_atom_v, 100);
  CHECK(nodes.ask(account("alice"), transfer_atom_v, "bob", 30) == 70);
  nodes.advance(2s);
  CHECK(balance("alice") == 100);
  CHECK(balance("bob") == balance_max);
}

TEST_CASE_FIXTURE(three_nodes, "a cheque is paid once if it is cashed in time, and else expires") {
  nodes.ask(account("alice"), deposit_atom_v, 100);
  const auto early = *nodes.ask(account("alice"), cheque_atom_v, "bob", 30, 5);
  const auto late = *nodes.ask(account("alice"), cheque_atom_v, "bob", 20, 5);
  CHECK(balance("alice") == 50);
  nodes.ask(account("eve"), cash_atom_v, "alice", early);
  nodes.ask(account("bob"), cash_atom_v, "alice", early);
  nodes.ask(account("bob"), cash_atom_v, "alice", early);
  nodes.advance(6s);
  nodes.ask(account("bob"), cash_atom_v, "alice", late);
  nodes.advance(1s);
  CHECK(balance("alice") == 70);
  CHECK(balance("bob") == 30);
  CHECK(balance("eve") == 0);
}

} // namespace accounts
