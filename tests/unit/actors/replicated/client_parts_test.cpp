// What a client of a replicated actor counts.

#include "actors/replicated/handles/answered_commands.hpp"
#include "actors/replicated/machine/batch_limit.hpp"

#include <doctest/doctest.h>

namespace caucus {

namespace {

std::vector<outcome> told(size_t count, errc reason) {
  return {count, {.kind = outcome_kind::not_executed, .reason = reason}};
}

} // namespace

TEST_CASE("a command that waits holds back what was asked after it, whoever has an answer") {
  answered_commands x;
  x.add(2);
  x.add(4);
  CHECK(x.upto() == 0);
  x.add(1);
  CHECK(x.upto() == 2);
  x.add(3);
  CHECK(x.upto() == 4);
}

TEST_CASE("batches that a node refuses as a whole get shorter, never empty, and grow again") {
  batch_limit x;
  x.on_answers(told(100, errc::proposal_too_large));
  CHECK(x.commands() == 50);
  auto mixed = told(50, errc::proposal_dropped);
  mixed[7].reason = errc::invalid_proposal;
  x.on_answers(mixed);
  CHECK(x.commands() == 25);
  x.on_answers(told(50, errc::proposal_too_large)); // It was under way.
  CHECK(x.commands() == 25);
  for (int i = 0; i < 10; ++i)
    x.on_answers(told(std::max<size_t>(2, x.commands()), errc::proposal_too_large));
  CHECK(x.commands() == 1);
  x.on_answers(told(1, errc::proposal_too_large)); // That one alone is.
  for (size_t i = 1; i < 1000; ++i)
    x.on_answers(std::vector<outcome>(x.commands(), {.kind = outcome_kind::committed}));
  CHECK(x.commands() == batch_limit::at_most);
  auto one_is_large = told(128, errc::session_gap);
  one_is_large.front().reason = errc::proposal_too_large;
  x.on_answers(one_is_large);
  CHECK(x.commands() == batch_limit::at_most);
}

} // namespace caucus
