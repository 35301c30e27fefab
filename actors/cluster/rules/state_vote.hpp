#pragma once

#include "actors/reports/trace_board.hpp"

#include <span>

namespace caucus::cluster {

enum class state_standing : uint8_t {
  unknown,   ///< No difference was seen, but too few voters could be compared.
  confirmed, ///< A majority has the replica's newest state.
  supported, ///< A majority agrees with it, as far as they have samples in common.
  outvoted,  ///< A majority shares another state.
  disputed,  ///< The replicas differ, and no state is known to have a majority.
};

struct state_verdict {
  state_standing standing = state_standing::unknown;
  uint64_t first_difference = 0; ///< The earliest entry after which the states were seen to differ.
};

/// Compares a replica with the voters of its group. `voters` has the samples of each voter, which
/// are empty if it hasn't answered, and includes `own` if the replica votes. A voter with another
/// log counts as silent. Pure.
state_verdict judge_state(const trace_samples& own, std::span<const trace_samples> voters);
/// The newest of the replica's samples that a majority has, or 0.
uint64_t agreed_index(const trace_samples& own, std::span<const trace_samples> voters);

} // namespace caucus::cluster
