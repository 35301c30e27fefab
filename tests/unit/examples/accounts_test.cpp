// The tests of a user's named actors, with a cluster in virtual time.

#include "apps/examples/accounts.hpp"

#include <caucus/simulated_cluster.hpp>
#include <doctest/doctest.h>

namespace accounts {

using namespace std::chrono_literals;

struct three_nodes {
  three_nodes() { nodes.offer_actors<account>({.shards = 4}); }

  caucus::actor_ref<account> actor(const std::string& name, uint64_t node = 1) {
    return nodes.actor<account>(name, node);
  }
  int64_t balance(const std::string& name) { return *actor(name).call<&account::balance>(); }

  caucus::testing::simulated_cluster nodes{{.seed = 7}};
};

TEST_CASE_FIXTURE(three_nodes, "a transfer arrives once, although all nodes crash right after it") {
  CHECK(actor("alice").call<&account::deposit>(100) == 100);
  CHECK(actor("alice", 2).call<&account::transfer>("bob", 30) == 70);
  for (const uint64_t id : {1U, 2U, 3U})
    nodes.crash(id);
  for (const uint64_t id : {1U, 2U, 3U})
    nodes.start(id);
  nodes.advance(10s);
  CHECK(balance("alice") == 70);
  CHECK(balance("bob") == 30);
}

TEST_CASE_FIXTURE(three_nodes, "money that an account refuses comes back") {
  actor("bob").call<&account::deposit>(balance_max);
  actor("alice").call<&account::deposit>(100);
  CHECK(actor("alice").call<&account::transfer>("bob", 30) == 70);
  nodes.advance(2s);
  CHECK(balance("alice") == 100);
  CHECK(balance("bob") == balance_max);
}

TEST_CASE_FIXTURE(three_nodes, "a cheque is paid once if it is cashed in time, and else expires") {
  actor("alice").call<&account::deposit>(100);
  const auto early = *actor("alice").call<&account::cheque>("bob", 30, 5);
  const auto late = *actor("alice").call<&account::cheque>("bob", 20, 5);
  CHECK(balance("alice") == 50);
  actor("eve").call<&account::cash>("alice", early);
  actor("bob").call<&account::cash>("alice", early);
  actor("bob").call<&account::cash>("alice", early);
  nodes.advance(6s);
  actor("bob").call<&account::cash>("alice", late);
  nodes.advance(1s);
  CHECK(balance("alice") == 70);
  CHECK(balance("bob") == 30);
  CHECK(balance("eve") == 0);
}

} // namespace accounts
