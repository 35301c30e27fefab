// A replicated actor's handlers without any node: what they make of the bytes in a log.

#include "actors/call/envelope.hpp"
#include "actors/modules/comparison/commands.hpp"
#include "actors/replicated/machine/actor_machine.hpp"
#include "tests/support/account.hpp"
#include "tests/support/memory_snapshot.hpp"

#include <doctest/doctest.h>

using namespace account_example;

namespace caucus::testing {

namespace {

/// A machine, and messages for it.
struct account_machine {
  handler_table table;
  actor_machine machine{table};
  uint64_t index = 0;

  explicit account_machine(handler_table of = make_account().table()) : table{of} {}

  template <class... Ts>
  caf::message command(Ts... xs) {
    const auto asked = caf::make_message(xs...);
    const auto* row = table.find(asked);
    REQUIRE(row != nullptr);
    const auto reply = machine.apply({index_t{++index}, term_t{1}}, encode_request(*row, asked));
    REQUIRE(reply.ok());
    caf::message response;
    REQUIRE_FALSE(row->read_result(reply->view(), response));
    return response;
  }
  [[nodiscard]] int64_t balance() {
    const auto asked = caf::make_message(balance_atom_v);
    const auto* row = table.find(asked);
    const auto reply = machine.query(encode_request(*row, asked));
    REQUIRE(reply.ok());
    caf::message response;
    REQUIRE_FALSE(row->read_result(reply->view(), response));
    return response.get_as<int64_t>(0);
  }
};

} // namespace

TEST_CASE("a replicated actor's command runs its handler on the state, a query reads it") {
  account_machine alice;
  CHECK(alice.table.find(caf::make_message(deposit_atom_v, int64_t{1}))->name == "deposit(int64)");
  CHECK(alice.command(deposit_atom_v, int64_t{100}).get_as<int64_t>(0) == 100);
  CHECK(alice.command(withdraw_atom_v, int64_t{30}).get_as<int64_t>(0) == 70);
  CHECK(alice.balance() == 70);
}

namespace {

/// Has its handlers itself.
struct clocked {
  int64_t sum = 0;
  uint64_t index = 0;

  int64_t operator()(deposit_atom, int64_t n) { return sum += n; }
  caf::result<int64_t> operator()(effects& about, withdraw_atom, int64_t n) {
    index = about.index();
    about.after(std::chrono::seconds{1}, deposit_atom_v, n);
    return sum -= n;
  }
  void operator()(const context& now, break_atom) { index = now.index(); }
  int64_t operator()(const context& now, balance_atom) const {
    return sum + static_cast<int64_t>(now.index());
  }
  [[nodiscard]] std::string describe() const { return std::to_string(sum); }
};

template <class F>
auto inspect(F& f, clocked& x) {
  return f(x.sum, x.index);
}

} // namespace

TEST_CASE("the handlers of a class have the context and effects that they ask for") {
  account_machine x{replicated<account_actor, clocked>().by_class().table()};
  CHECK(x.command(deposit_atom_v, int64_t{100}).get_as<int64_t>(0) == 100);
  const auto plain = x.machine.digest();
  CHECK(x.command(withdraw_atom_v, int64_t{30}).get_as<int64_t>(0) == 70);
  CHECK(x.machine.digest() != plain);
  CHECK(x.command(break_atom_v).empty());
  CHECK(x.balance() == 70 + 3);
  CHECK(x.machine.describe() == "70");
  CHECK(account_machine{}.machine.describe() == "{}");
}

TEST_CASE("who returns no error has found nothing wrong") {
  using checked = interface<caf::result<void>(deposit_atom, int64_t)>;
  const auto table =
    replicated<checked, int64_t>()
      .command([](int64_t&, deposit_atom, int64_t) -> caf::result<void> { return caf::error{}; })
      .table();
  actor_machine machine{table};
  const auto asked = caf::make_message(deposit_atom_v, int64_t{1});
  const auto reply = machine.apply({}, encode_request(table.rows[0], asked));
  REQUIRE(reply.ok());
  caf::message response;
  CHECK_FALSE(table.rows[0].read_result(reply->view(), response));
  CHECK(response.empty());
}

TEST_CASE("messages whose names have the same hash are refused") {
  auto table = make_account().table();
  CHECK(check_message_names(table));
  std::vector<handler_row> rows(table.rows.begin(), table.rows.end());
  rows[1].id = rows[0].id;
  table.rows = rows;
  CHECK_FALSE(check_message_names(table));
}

TEST_CASE("a handler's error is its reply, with its category, code and text") {
  account_machine alice;
  const auto told = alice.command(withdraw_atom_v, int64_t{30});
  REQUIRE(told.match_elements<caf::error>());
  CHECK(told.get_as<caf::error>(0) == caf::sec::invalid_argument);
  CHECK(caf::to_string(told.get_as<caf::error>(0)).find("insufficient funds") != std::string::npos);
}

TEST_CASE("a handler that throws ends the machine, or is answered and leaves no trace") {
  account_machine strict;
  strict.command(deposit_atom_v, int64_t{5});
  CHECK_THROWS_WITH(strict.command(break_atom_v), "out of order");
  account_machine lenient{make_account().throwing(on_throw::reject).table()};
  lenient.command(deposit_atom_v, int64_t{5});
  const auto told = lenient.command(break_atom_v);
  REQUIRE(told.match_elements<caf::error>());
  CHECK(caf::to_string(told.get_as<caf::error>(0)).find("break threw: out of order")
        != std::string::npos);
  CHECK(lenient.balance() == 5);
}

TEST_CASE("a command that this program doesn't know, or with other arguments, is never skipped") {
  account_machine alice;
  const auto apply = [&](std::string_view bytes) {
    static_cast<void>(alice.machine.apply({}, shared_bytes::copy_of(bytes)));
  };
  CHECK_THROWS(apply("1234"));
  CHECK_THROWS(apply(""));
  const auto asked = caf::make_message(deposit_atom_v, int64_t{1});
  std::string good{encode_request(*alice.table.find(asked), asked).view()};
  CHECK_THROWS(apply(good.substr(0, good.size() - 1)));
  CHECK_THROWS(apply(good + "x"));
  CHECK(alice.balance() == 0);
}

TEST_CASE("replicas compare their states as entries pass, but not because of what they compared") {
  std::vector<state_digest> told;
  const std::atomic<uint64_t> every{4};
  actor_machine machine{
    make_account().table(),
    {.on_digest = [&](const state_digest& x) { told.push_back(x); }, .compare_entries = &every}};
  const auto pass = [&](uint64_t from, uint64_t to, const shared_bytes& command) {
    for (auto index = from; index <= to; ++index)
      REQUIRE(machine.apply({index_t{index}, term_t{1}}, command).ok());
  };
  pass(1, 5, encode_nothing());
  REQUIRE(told.size() == 1);
  CHECK(told[0].index == 4);
  // Else a group that nobody uses would never be quiet.
  pass(6, 40,
       encode_own(commands::compare,
                  digest_vote{.index = 4, .digest = told[0].digest, .node = 1, .voters = 3}));
  CHECK(told.size() == 1);
  pass(41, 44, encode_nothing());
  CHECK(told.size() == 2);
}

TEST_CASE("a snapshot of a replicated actor has its state as of its making") {
  account_machine alice;
  alice.command(deposit_atom_v, int64_t{100});
  const auto view = alice.machine.take_view();
  const auto digest = alice.machine.digest();
  alice.command(deposit_atom_v, int64_t{1});
  CHECK(alice.machine.digest() != digest);
  memory_sink file;
  REQUIRE(view->write(file).ok());
  // Behind the last command's index, term and time, and the effects, of which there are none.
  CHECK(file.bytes.size() == 32 + 25 + 19);
  account_machine bob;
  memory_source source{file.bytes};
  REQUIRE(bob.machine.restore(source).ok());
  CHECK(bob.balance() == 100);
  CHECK(bob.machine.digest() == digest);
  const auto state = bob.machine.query(encode_nothing());
  REQUIRE(state.ok());
  using namespace std::string_view_literals;
  CHECK(state->view()
        == "\2\0\0\0\x64\0\0\0\0\0\0\0\6nobody"sv); // As in docs/internals/typed-values.md.
}

} // namespace caucus::testing
