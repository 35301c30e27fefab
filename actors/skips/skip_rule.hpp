#pragma once

// How all replicas of a group agree to skip the call that has stopped them (ADR 0059). Pure.

#include "actors/skips/handler_call.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus::skips {

/// What one node knows. The default values are those of a node without a replica.
struct replica_report {
  // As in `execution_slot`.
  uint64_t finished = 0;
  uint64_t unknown_until = UINT64_MAX;
  int64_t since_ns = 0;

  handler_call stopped_in{};
  std::set<handler_call> promised{};
  std::set<handler_call> decided{};
  std::set<uint64_t> members{};
  uint64_t configuration = 0; ///< The index of the entry with `members`.
  std::string problem{};      ///< Why the replica has stopped. Empty if it hasn't.
  bool needs_restart = false; ///< The node can't open the replica again by itself.
};

/// By node. A node that doesn't answer is missing.
using replica_reports = std::map<uint64_t, replica_report>;

struct skip_plan {
  struct request {
    uint64_t node = 0;
    skip_step step = skip_step::promise;
    handler_call call;
  };

  handler_call call{};
  std::string refusal{}; ///< Empty if the call may be skipped.
  /// Send each only after all earlier ones have succeeded. With a refusal, they release promises.
  std::vector<request> requests{};
};

/// Also completes or takes back what an interrupted attempt has left.
skip_plan plan_skip(const replica_reports& reports);

} // namespace caucus::skips
