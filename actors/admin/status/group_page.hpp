#pragma once

#include "base/result.hpp"
#include "caucus/messages.hpp"
#include "membership/configuration.hpp"

#include <set>
#include <string>
#include <string_view>

namespace caucus {

/// `GET /v1/groups/NAME`: a group as one node's replica sees it, and what of the node matters to
/// it.
struct group_page {
  group_status status;
  group_members members;
  std::set<node_id> old_voters{}; ///< The outgoing half of a joint configuration.
  bool is_busy = false;           ///< The state machine didn't answer in time.
  bool has_room = true;           ///< On the node's disk.
  bool has_vote = true;           ///< No, after its directory was lost and before it has a leader.
  bool reaches_leader = false;    ///< It is the leader, or connected to it.

  [[nodiscard]] bool is_stopped() const { return status.role == "quarantined"; }
  [[nodiscard]] membership::configuration configuration() const;
  /// What only the leader knows: how far each member is.
  void take_progress(const group_page& of_leader);

  [[nodiscard]] std::string to_json() const;
  static result<group_page> read(std::string_view json);
};

} // namespace caucus
