// What `caucus::testing` finds in handlers, and how it skips time.

#include "caucus/testing.hpp"
#include "tests/support/faulty_wallet.hpp"

#include <doctest/doctest.h>

namespace wallets {

using namespace std::chrono_literals;

TEST_CASE("a test fails if an own group's handler reads a clock, rand() or a global") {
  for (const std::string source : {"clock", "date", "time", "rand", "global"})
    for (const bool is_named : {true, false}) {
      CAPTURE(source);
      caucus::testing::cluster nodes;
      nodes.offer_actors("wallet", make_wallet(), {.shards = 1});
      const auto actor = is_named ? nodes.node(1).actor<bonus_wallet_actor>("wallet", "ann")
                                  : nodes.spawn_replicated("own", make_wallet())[1];
      CHECK(nodes.ask(actor, pay_atom_v, 100) == 99);
      nodes.request(actor, act_atom_v, source, "");
      if (is_named)
        CHECK_NOTHROW(nodes.advance(1s));
      else
        CHECK_THROWS_WITH(nodes.advance(1s),
                          doctest::Contains{"the handler of act(text, text) isn't deterministic"});
    }
}

TEST_CASE("a jump over a year fires each timer on time") {
  caucus::testing::cluster nodes;
  nodes.offer_actors("wallet", make_wallet(), {.shards = 2});
  const std::array actors{nodes.node(1).actor<bonus_wallet_actor>("wallet", "ann"),
                          nodes.spawn_replicated("own", make_wallet())[1]};
  for (const auto& actor : actors)
    for (const auto* deed : {"never", "monthly"})
      REQUIRE_FALSE(nodes.ask(actor, act_atom_v, deed, "").error());
  nodes.jump(std::chrono::days{360} - 1min);
  for (const auto& actor : actors)
    CHECK(nodes.ask(actor, cents_atom_v) == 12);
  nodes.jump(2min);
  for (const auto& actor : actors)
    CHECK(nodes.ask(actor, pay_atom_v, 1) == 13);
  CHECK_THROWS_AS(nodes.jump(std::chrono::milliseconds::max()), std::invalid_argument);
}

} // namespace wallets
