#include "actors/group/pending_proposals.hpp"

#include <doctest/doctest.h>

namespace caucus {

TEST_CASE("a leader's late answer to an earlier life's request is nobody's") {
  outcome_counts counts;
  pending_proposals before{boot_count{1}, counts};
  const auto old = before.add({});
  pending_proposals now{boot_count{2}, counts};
  const auto asked = now.add({});
  CHECK(asked != old);
  CHECK(now.add({}).value() == asked.value() + 1);
}

TEST_CASE("each command that is answered here is counted once, by its outcome") {
  outcome_counts counts;
  pending_proposals x{boot_count{1}, counts};
  const auto room = std::make_shared<admission>(9, 9, std::make_shared<budget>(9));
  const auto add = [&] {
    REQUIRE(room->take(1, 1));
    return x.add({.who = caller{reply_address{}, room, 1}, .deadline_ns = 5});
  };
  const auto refused = add();
  x.answer(refused, failed_outcome(errc::no_leader));
  x.answer(refused, failed_outcome(errc::no_leader));
  add();
  add();
  x.expire(5);
  x.answer_all(failed_outcome(errc::stopping));
  CHECK(counts.read(outcome_counts::ending::not_executed) == 1);
  CHECK(counts.read(outcome_counts::ending::unknown) == 2);
  CHECK(counts.read(outcome_counts::ending::committed) == 0);
}

} // namespace caucus
