// What caucus::testing promises to those who test their replicated actors with it.

#include "tests/support/account.hpp"

#include <caf/event_based_actor.hpp>
#include <caucus/testing.hpp>
#include <doctest/doctest.h>

#include <csignal>
#include <sys/wait.h>
#include <unistd.h>

using namespace account_example;
using namespace std::chrono_literals;

namespace caucus::testing {

TEST_CASE("a majority goes on without the others, who execute nothing until they are back") {
  cluster nodes{{.nodes = 5}};
  auto account = nodes.spawn_replicated("account", make_account());
  REQUIRE(nodes.ask(account[1], deposit_atom_v, 100) == 100);
  nodes.cut({1, 2}, {3, 4, 5});
  const auto refused = nodes.ask(account[1], balance_atom_v);
  CHECK(is_not_executed(refused.error()));
  CHECK(to_string(refused).find("majority") != std::string::npos); // It says what is missing.
  auto late = nodes.request(account[2], deposit_atom_v, 1);
  CHECK(nodes.ask(account[3], deposit_atom_v, 10) == 110);
  CHECK(nodes.leader("account") > 2);
  nodes.advance(1s);
  CHECK_FALSE(late.has_come());
  nodes.heal();
  CHECK(nodes.run_until([&] { return late.has_come(); }));
  CHECK(late == 111);
  CHECK(nodes.ask(account[1], balance_atom_v) == 111);
}

TEST_CASE("nodes come back with their replicated actors, after a power failure of all, too") {
  cluster nodes;
  auto account = nodes.spawn_replicated("account", make_account());
  REQUIRE(nodes.ask(account[1], deposit_atom_v, 100) == 100);
  nodes.stop(1);
  CHECK(is_not_executed(nodes.ask(account[1], deposit_atom_v, 1).error()));
  nodes.start(1);
  CHECK(nodes.ask(account[1], deposit_atom_v, 1) == 101);
  for (uint64_t id : {1, 2, 3})
    nodes.crash(id);
  CHECK(nodes.leader("account") == 0);
  for (uint64_t id : {1, 2, 3})
    nodes.start(id);
  CHECK(nodes.ask(account[3], balance_atom_v) == 101);
}

TEST_CASE("what a test asks is executed in its order, and it says what came instead of a result") {
  cluster nodes;
  auto account = nodes.spawn_replicated("account", make_account());
  std::vector<answer<int64_t>> answers;
  for (int64_t i = 1; i <= 100; ++i)
    answers.push_back(nodes.request(account[1], deposit_atom_v, 1));
  CHECK_THROWS_WITH(static_cast<void>(*answers[0]), "no result: no answer yet");
  CHECK(nodes.run_until([&] { return answers.back().has_come(); }));
  for (int64_t i = 1; i <= 100; ++i)
    CHECK(answers[static_cast<size_t>(i - 1)] == i);
  auto refused = nodes.ask(account[1], withdraw_atom_v, 1000);
  CHECK_FALSE(refused);
  CHECK(refused.error() == caf::sec::invalid_argument);
  CHECK(to_string(refused).find("insufficient funds") != std::string::npos);
  CHECK(doctest::toString(answers[6]) == "7");
}

TEST_CASE("one seed is one run, to the last line of the nodes' logs") {
  const auto run = [](uint64_t seed) {
    cluster nodes{{.seed = seed}};
    auto account = nodes.spawn_replicated("account", make_account());
    nodes.ask(account[1], deposit_atom_v, 100);
    nodes.crash(nodes.leader("account"));
    nodes.leader("account");
    return nodes.log();
  };
  CHECK(run(1) == run(1));
  CHECK(run(1) != run(2));
}

TEST_CASE("actors of the test's own run while time passes") {
  cluster nodes;
  auto account = nodes.spawn_replicated("account", make_account());
  auto told = std::make_shared<int64_t>(0);
  nodes.system().spawn(
    [told](caf::event_based_actor* self, const account_actor& to) {
      self->request(to, 10s, deposit_atom_v, int64_t{5}).then([told](int64_t x) { *told = x; });
    },
    account[2]);
  CHECK(*told == 0);
  CHECK(nodes.run_until([&] { return *told == 5; }));
}

TEST_CASE("who can hear but isn't heard doesn't lead for long") {
  cluster nodes;
  auto account = nodes.spawn_replicated("account", make_account());
  REQUIRE(nodes.ask(account[1], deposit_atom_v, 100) == 100);
  const auto mute = nodes.leader("account");
  for (uint64_t other : {1, 2, 3})
    if (other != mute)
      nodes.silence(mute, other);
  CHECK(nodes.ask(account[mute % 3 + 1], deposit_atom_v, 1) == 101);
  CHECK(nodes.leader("account") != mute);
  nodes.heal();
  CHECK(nodes.ask(account[mute], balance_atom_v) == 101);
}

TEST_CASE("what a test can't want throws, and says what it was") {
  cluster nodes;
  auto account = nodes.spawn_replicated("account", make_account());
  CHECK_THROWS_WITH(static_cast<void>(account[4]), "the actor was never on a node 4");
  CHECK_THROWS_WITH(nodes.crash(4), "there is no node 4");
  CHECK_THROWS_WITH(nodes.start(1), "node 1 is running already");
  nodes.stop(1);
  CHECK_THROWS_WITH(nodes.stop(1), "node 1 isn't running");
  CHECK_THROWS_WITH(nodes.leader("acount"), "there is no replicated actor acount");
  CHECK_THROWS_WITH(nodes.spawn_replicated("account", make_account()),
                    "there is a replicated actor account already");
  CHECK_THROWS_WITH(nodes.upgrade("acount", make_account()), "there is no replicated actor acount");
}

TEST_CASE("a node's functions that wait let time pass, and so does the end of the cluster") {
  std::optional<answer<int64_t>> late;
  {
    cluster nodes;
    const auto own = nodes.spawn_replicated("own", make_account());
    CHECK(nodes.ask(own[1], deposit_atom_v, 5) == 5);
    CHECK_FALSE(nodes.node(1).snapshot("own").empty());
    nodes.offer("account", make_account());
    const auto placed = *nodes.node(1).begin_group<account_actor>("account/a");
    nodes.cut({1});
    late = nodes.request(placed, deposit_atom_v, 5);
    CHECK(nodes.node(1).begin_group<account_actor>("account/b").reason().what.find("catalog")
          != std::string::npos);
    nodes.request(placed, deposit_atom_v, 5); // Still under way at the end.
  }
  CHECK((late->has_come() && !*late));
}

TEST_CASE("a handle that outlives the cluster ends the test with the reason") {
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  const auto child = ::fork();
  if (child == 0) {
    ::dup2(ends[1], STDERR_FILENO);
    std::signal(SIGABRT, [](int) { std::_Exit(3); });
    account_actor kept;
    {
      cluster nodes;
      nodes.offer("account", make_account());
      kept = *nodes.node(1).begin_group<account_actor>("account/a");
    }
    std::_Exit(0);
  }
  ::close(ends[1]);
  std::string text(300, ' ');
  CHECK(::read(ends[0], text.data(), text.size()) > 0);
  ::close(ends[0]);
  int status = 0;
  ::waitpid(child, &status, 0);
  CHECK(WEXITSTATUS(status) == 3);
  CHECK(text.find("Destroy handles") != std::string::npos);
}

} // namespace caucus::testing
