// A program that moves between CAF 0.17 and 1.x. These atoms have the texts of the predefined ones.

#include "actors/upgrades/atom_spellings.hpp"
#include "tests/unit/containment/contained_machine.hpp"

CAUCUS_BEGIN_LOCAL_MESSAGES(spellings, 795)
CAF_ADD_ATOM(spellings, spellings, older_atom, "add")
CAF_ADD_ATOM(spellings, spellings, newer_atom, "add_atom")
CAUCUS_END_LOCAL_MESSAGES(spellings)

namespace spellings {

using namespace caucus;
using notebooks::contained_machine;

template <class Add>
using adder = interface<caf::result<int32_t>(Add, int32_t)>;

/// Adding 100 starts a timer that adds 10.
template <class Add>
handler_table adder_table() {
  return replicated<adder<Add>, int32_t>()
    .command([](int32_t& sum, effects& out, Add atom, int32_t x) {
      if (x == 100)
        out.after(std::chrono::seconds{1}, atom, int32_t{10});
      return sum += x;
    })
    .table();
}

template <class Add>
apply_result add(contained_machine& x, int32_t number) {
  return x.apply(payload_of<adder<Add>>(Add{}, number));
}

template <class From, class To>
void check_move() {
  const auto record = upgrades::successor({}, upgrades::schema_of(adder_table<From>()));
  contained_machine before{"sum", 1 << 20, adder_table<From>()};
  REQUIRE(before.apply(encode_own(commands::switch_version, record)).ok());
  REQUIRE(add<From>(before, 100).ok());

  contained_machine after{"sum", 1 << 20, adder_table<To>()};
  REQUIRE(after.restore(before.snapshot()).ok());
  CHECK(*answer_of<int32_t>(*add<From>(after, 100)) == 200);
  CHECK_FALSE(add<To>(after, 1).ok()); // Earlier releases have refused such an entry.
  REQUIRE(after.apply(contained_machine::layout_command(adder_table<From>())).ok());
  CHECK(*answer_of<int32_t>(*add<To>(after, 1)) == 201);
  REQUIRE(after
            .apply(encode_own(commands::switch_version,
                              upgrades::successor(record, upgrades::schema_of(adder_table<To>()))))
            .ok());
  after.pass(std::chrono::seconds{2});
  CHECK(*answer_of<int32_t>(*add<From>(after, 1)) == 222);
  for (const auto& request : {payload_of<adder<From>>(From{}, 1), payload_of<adder<To>>(To{}, 1)}) {
    const auto reply =
      after.apply(shared_bytes::copy_of(keyed_prefix("key", 1000).append(request.view())));
    CHECK(reply->view().substr(1) == messaging::encode(false, int32_t{223}));
  }
}

TEST_CASE("commands and timers with a predefined atom outlast a change of CAF") {
  check_move<older_atom, newer_atom>();
  check_move<newer_atom, older_atom>();
}

TEST_CASE("only the predefined atoms have another spelling") {
  CHECK(upgrades::other_spelling("get(ok, list of text)") == "get_atom(ok_atom, list of text)");
  CHECK(upgrades::other_spelling("unsubscribe_atom") == "unsubscrib");
  CHECK(upgrades::other_spelling("address(pay_atom)") == "address(pay_atom)");
}

} // namespace spellings
