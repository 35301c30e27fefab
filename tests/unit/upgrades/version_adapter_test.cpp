// A client of the new program, and nodes that are scripted.

#include "actors/interfaces/caller.hpp"
#include "actors/messaging/formats.hpp"
#include "actors/replicated/machine/version_adapter.hpp"
#include "actors/upgrades/program.hpp"
#include "tests/support/shop.hpp"

#include <caucus/payload.hpp>
#include <caucus/testing.hpp>
#include <doctest/doctest.h>

namespace shops {

TEST_SUITE_BEGIN("upgrades/adapter");

namespace {

/// Commands always reach an old node. So many questions for the versions reach a new one first.
caf::behavior changing_nodes(int misled_questions) {
  using outcomes = std::vector<caucus::outcome>;
  const auto left = std::make_shared<int>(misled_questions);
  return {[](const caucus::command_batch& x) {
            const auto readable =
              caucus::payload_of<first::shop_actor>(order_atom_v, first::item{2});
            return outcomes{x.commands.at(0).payload.view() == readable.view()
                              ? caucus::outcome{.kind = caucus::outcome_kind::committed}
                              : caucus::failed_outcome(caucus::errc::invalid_proposal)};
          },
          [left](const caucus::query_batch&) {
            const auto program = (*left)-- > 0 ? caucus::upgrades::schema_of(make_second().table())
                                               : caucus::upgrades::schema_of(make_first().table());
            return outcomes{caucus::outcome{
              .kind = caucus::outcome_kind::committed,
              .reply = caucus::shared_bytes::copy_of(caucus::messaging::encode(program.types))}};
          }};
}

caucus::errc reason_after(int misled_questions) {
  caucus::testing::cluster nodes{{.nodes = 1}};
  const auto group =
    caf::actor_cast<caucus::group_actor>(nodes.system().spawn(changing_nodes, misled_questions));
  const auto adapter = caf::actor_cast<caucus::group_actor>(
    nodes.system().spawn<caucus::version_adapter>(group, make_second().table().rows));
  const auto order = caucus::payload_of<second::shop_actor>(order_atom_v, second::item{2});
  const auto told = nodes.ask(adapter, caucus::command_batch{{caucus::command{.payload = order}}});
  REQUIRE(told);
  return told->at(0).reason;
}

} // namespace

TEST_CASE("a command reaches an old node although a new one has answered in between") {
  CHECK(reason_after(0) == caucus::errc::none);
  CHECK(reason_after(2) == caucus::errc::none);
}

TEST_CASE("a command that no conversion helps is refused in the end") {
  CHECK(reason_after(1000) == caucus::errc::invalid_proposal);
}

TEST_SUITE_END();

} // namespace shops
