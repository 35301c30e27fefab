#pragma once

#include "actors/cluster/health/stop_rule.hpp"

namespace caucus {

struct stop_advice {
  bool may_stop = false;
  std::string explanation{};
  bool is_final = false;    ///< A no that no wait changes: a group isn't meant to survive the stop.
  uint64_t reserved_ms = 0; ///< How long other nodes count this one as stopped; 0: they don't.
};

/// The node or zone that is to stop, and what the node knows about itself and its peers.
struct stop_request {
  node_id node;
  uint64_t groups = 0;  ///< The number of groups in which the node votes.
  uint64_t led = 0;     ///< How many of them it leads.
  voter_states peers{}; ///< Only the peers that have a problem.
  int64_t now_ms = 0;
  /// A peer that has just reconnected, and may not have opened its groups yet.
  node_id reconnected{};
  std::string certificate_warning{};
  bool has_usable_certificate = true; ///< If false, the node couldn't rejoin after a restart.
  std::string zone{};                 ///< If set, all nodes of this zone stop instead of `node`.
};
stop_advice advise_on_stop(const stop_request& request, const stop_risks& found);

} // namespace caucus
