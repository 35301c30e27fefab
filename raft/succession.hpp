#pragma once

#include "raft/message.hpp"

#include <vector>

namespace caucus::raft {

/// A request for a pre-vote that a follower refused because it still trusted its leader.
struct early_request {
  node_id from;
  request_vote request;
  uint64_t tick = 0;
};

/// What a replica knows from the evidence that its leader has ended, until it hears a leader or
/// enters a new term.
struct succession {
  term_t term;
  node_id predecessor;            ///< The voter whose turn to campaign comes just before ours.
  uint32_t ticks_left = 0;        ///< Until our turn.
  std::vector<node_id> supported; ///< Those that may hold our pre-vote.
};

} // namespace caucus::raft
