#pragma once

#include "actors/cluster/health/stop_rule.hpp"

namespace caucus {

struct stop_advice {
  bool may_stop = false;
  std::string explanation{};
  bool is_final = false;    ///< A no that no wait changes: a group isn't meant to survive the stop.
  uint64_t reserved_ms = 0; ///< How long other nodes count this one as stopped; 0: they don't.
};

/// The node or zone that is to stop, and what the node knows about itself.
struct stop_request {
  node_id node;
  uint64_t led = 0;        ///< How many groups it leads.
  bool has_failed = false; ///< It has closed its connections, and sees no other node.
  std::string certificate_warning{};
  bool has_usable_certificate = true; ///< If false, the node couldn't rejoin after a restart.
  std::string zone{};                 ///< If set, all nodes of this zone stop instead of `node`.
};
stop_advice advise_on_stop(const stop_request& request, const stop_risks& found);

} // namespace caucus
