// A replicated actor whose state keeps itself in a file, as others do in a database.

#include "actors/call/envelope.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "caucus/testing.hpp"
#include "tests/support/account.hpp"
#include "tests/support/memory_snapshot.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <unistd.h>

using namespace account_example;

namespace caucus::testing {

namespace {

const std::filesystem::path kept_in =
  std::filesystem::temp_directory_path() / ("caucus-kept-" + std::to_string(::getpid()));

/// How much was deposited, after which command, and how often a handler was called since the start.
struct savings {
  int64_t balance = 0;
  uint64_t applied = 0;
  int64_t executed = 0;

  explicit savings(const std::string& actor) : file{kept_in / actor} {
    std::ifstream{file} >> balance >> applied;
  }
  savings(const savings&) = delete;
  void keep() const { std::ofstream{file} << balance << ' ' << applied; }
  [[nodiscard]] uint64_t applied_index() const { return applied; }

  int64_t operator()(const context& now, deposit_atom, int64_t amount) {
    balance += amount;
    applied = now.index();
    ++executed;
    keep();
    return balance;
  }
  int64_t operator()(balance_atom) const { return balance; }
  int64_t operator()(caf::get_atom) const { return executed; }

  std::filesystem::path file;
};

template <class F>
auto inspect(F& f, savings& x) {
  auto done = f(x.balance, x.applied);
  if constexpr (F::is_loading)
    x.keep();
  return done;
}

using savings_actor =
  interface<caf::result<int64_t>(deposit_atom, int64_t), caf::result<int64_t>(balance_atom),
            caf::result<int64_t>(caf::get_atom)>;

auto make_savings() { return replicated<savings_actor, savings>().by_class(); }

struct kept_files {
  kept_files() { std::filesystem::create_directory(kept_in); }
  ~kept_files() { std::filesystem::remove_all(kept_in); }
};

} // namespace

TEST_CASE_FIXTURE(kept_files, "a state that keeps itself is given only what it hasn't yet") {
  cluster nodes{{.nodes = 1}};
  const auto alice = nodes.spawn_replicated("alice", make_savings());
  const auto bob = nodes.spawn_replicated("bob", make_savings());
  for (int64_t i = 1; i <= 3; ++i)
    REQUIRE(nodes.ask(alice[1], deposit_atom_v, 100) == 100 * i);
  REQUIRE(nodes.ask(bob[1], deposit_atom_v, 1) == 1);
  const auto backup = kept_in / "backup";
  std::filesystem::copy(kept_in / "alice", backup);
  REQUIRE(nodes.ask(alice[1], deposit_atom_v, 7) == 307);
  REQUIRE(nodes.ask(alice[1], deposit_atom_v, 7) == 314);
  nodes.crash(1);
  int64_t missing = 0;
  SUBCASE("nothing") {}
  SUBCASE("what came after its last write") {
    std::filesystem::copy(backup, kept_in / "alice",
                          std::filesystem::copy_options::overwrite_existing);
    missing = 2;
  }
  nodes.start(1);
  CHECK(nodes.ask(alice[1], balance_atom_v) == 314);
  CHECK(nodes.ask(alice[1], caf::get_atom_v) == missing);
  CHECK(nodes.ask(alice[1], deposit_atom_v, 6) == 320);
  CHECK(nodes.ask(bob[1], balance_atom_v) == 1);
}

TEST_CASE_FIXTURE(kept_files, "a snapshot replaces what a state has kept, its index too") {
  const auto table = make_savings().table();
  const auto deposit = caf::make_message(deposit_atom_v, int64_t{5});
  actor_machine ahead{table, {}, "ahead"};
  REQUIRE(ahead.apply({index_t{9}, term_t{1}}, encode_request(*table.find(deposit), deposit)).ok());
  {
    actor_machine behind{table, {}, "behind"};
    CHECK(behind.applied_index() == index_t{0});
    memory_sink sent;
    REQUIRE(ahead.take_view()->write(sent).ok());
    memory_source received{std::move(sent.bytes)};
    REQUIRE(behind.restore(received).ok());
  }
  const actor_machine restarted{table, {}, "behind"};
  CHECK(restarted.applied_index() == index_t{9});
  CHECK(restarted.digest() == ahead.digest());
}

} // namespace caucus::testing
