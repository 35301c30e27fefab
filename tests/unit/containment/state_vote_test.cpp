// Which replica has the wrong state.

#include "actors/cluster/rules/state_vote.hpp"
#include "base/rng.hpp"

#include <doctest/doctest.h>

namespace caucus::cluster {

namespace {

/// A replica that has executed up to `last`. From entry `differs_from` on it has the state `side`.
trace_samples replica_at(uint64_t last, uint32_t side = 0, uint64_t differs_from = 0,
                         uint32_t stamp = 0) {
  replica_trace trace{"g", 1};
  for (uint64_t index = 1; index <= last; ++index)
    trace.add({index, stamp, index >= differs_from ? side : 0});
  return trace.samples();
}

state_standing standing_of_first(const std::vector<trace_samples>& voters) {
  return judge_state(voters.front(), voters).standing;
}

} // namespace

TEST_CASE("only a majority of the voters with the same log outvotes a replica") {
  using enum state_standing;
  const auto right = replica_at(100);
  const auto wrong = replica_at(100, 1, 98);
  CHECK(standing_of_first({right}) == confirmed);
  CHECK(standing_of_first({right, right, wrong}) == confirmed);
  CHECK(standing_of_first({right, replica_at(90), {}}) == supported);
  CHECK(standing_of_first({right, {}, {}}) == unknown);
  CHECK(standing_of_first({wrong, right, right}) == outvoted);
  CHECK(judge_state(wrong, std::span{&right, 1}).first_difference == 98);
  CHECK(standing_of_first({wrong, right}) == disputed);
  CHECK(standing_of_first({wrong, right, {}}) == disputed);
  CHECK(standing_of_first({wrong, right, replica_at(97)}) == disputed);
  CHECK(standing_of_first({wrong, right, replica_at(100, 2, 100)}) == disputed);
  CHECK(standing_of_first({replica_at(130, 1, 90), replica_at(100, 2, 90), replica_at(170, 3, 90)})
        == disputed);
  CHECK(standing_of_first({wrong, right, right, {}, {}}) == disputed);
  CHECK(standing_of_first({replica_at(100, 1, 98, 7), right, right}) == unknown);
}

TEST_CASE("however far the replicas are apart, one of the majority is never outvoted") {
  rng random{1};
  int found = 0;
  for (int round = 0; round < 300; ++round) {
    const auto from = 1 + random.below(200);
    std::vector<trace_samples> voters;
    for (const uint32_t side : {1U, 1U, 0U, 0U, 0U})
      voters.push_back(replica_at(100 + random.below(200), side, from));
    for (size_t i = 2; i < voters.size(); ++i)
      REQUIRE(judge_state(voters[i], voters).standing != state_standing::outvoted);
    const auto verdict = judge_state(voters.front(), voters);
    found += verdict.standing == state_standing::outvoted ? 1 : 0;
    CHECK((verdict.first_difference == 0 || verdict.first_difference >= from));
  }
  CHECK(found > 50);
}

} // namespace caucus::cluster
