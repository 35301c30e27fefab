#pragma once

#include "actors/admin/health/availability.hpp"
#include "actors/admin/status/group_page.hpp"

#include <map>

namespace caucus {

/// What the asked node has found out about a group: what each node says of its own replica, and who
/// is connected.
struct group_reports {
  struct peer_link_state {
    bool is_connected = false;
    int64_t since_ms = 0;
    std::string refusal{}; ///< Why the two nodes don't accept each other, if that is so.
  };

  node_id asked;
  int64_t now_ms = 0;
  bool is_placed = false;                       ///< According to the asked node's catalog.
  std::map<node_id, result<group_page>> told{}; ///< Also by the asked node itself.
  std::map<node_id, peer_link_state> links{};   ///< Of the asked node to the others.

  /// Of a leader that somebody follows; else whoever knows the newest members. Null: nobody knows
  /// any.
  [[nodiscard]] const group_page* best() const;
  [[nodiscard]] group_facts facts() const;
};

} // namespace caucus
