#pragma once

#include "base/ids.hpp"
#include "caucus/messages.hpp"

#include <set>
#include <string>
#include <string_view>

namespace caucus {

/// The body of `GET /v1/groups/NAME`: a group as one replica sees it, and the conditions on that
/// node that affect it.
struct group_page {
  group_status status;
  group_members members;
  std::set<node_id> old_voters{}; ///< The outgoing half of a joint configuration.
  bool is_busy = false;           ///< The state machine didn't respond in time.
  bool has_room = true;           ///< The node's disk isn't full.
  bool has_vote = true;  ///< False after the node has lost its data, until it has a leader.
  bool has_state = true; ///< False while the replica waits for a snapshot, as its own are damaged.
  bool reaches_leader = false; ///< The node is the leader or is connected to it.

  [[nodiscard]] bool is_stopped() const { return status.role == "quarantined"; }
  /// Copies each member's replication progress, which only the leader knows, from the JSON of the
  /// leader's page. Ignores a malformed page.
  void copy_progress_from(std::string_view leader_page);
  [[nodiscard]] std::string to_json() const;
};

} // namespace caucus
