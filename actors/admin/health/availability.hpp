#pragma once

#include "actors/admin/health/voter_problems.hpp"
#include "membership/configuration.hpp"

namespace caucus {

/// The inputs for assessing a group's availability, as the local node knows them.
struct group_facts {
  node_id local_node;
  int64_t now_ms = 0;
  membership::configuration members;
  voter_states voters;             ///< Voters without an entry are healthy.
  node_id leader;                  ///< The leader that a reachable replica follows; 0 if none.
  bool is_leader_busy = false;     ///< The leader's state machine didn't respond in time.
  std::string leaderless_reason{}; ///< What a replica without a leader reports that it waits for.
};

/// Whether a group is available, with an explanation and advice for the operator.
struct availability {
  bool is_available = false; ///< Some node executes commands, not necessarily the local one.
  std::string explanation{};
  std::string next_step{}; ///< Empty if no action is needed.
};

availability assess_availability(const group_facts& facts);

} // namespace caucus
