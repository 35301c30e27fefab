#pragma once

#include "actors/admin/replicas/group_page.hpp"
#include "actors/cluster/health/availability.hpp"

#include <map>

namespace caucus {

/// The raw data for a group's availability below feature level 11: each node's page about its own
/// replica, and the local node's connections.
struct group_reports {
  struct peer_link_state {
    bool is_connected = false;
    int64_t since_ms = 0;
    std::string refusal{}; ///< Why the handshake was refused; empty if it wasn't.
  };

  node_id local_node;
  int64_t now_ms = 0;
  bool is_placed = false;                        ///< According to the local copy of the catalog.
  std::map<node_id, result<group_page>> pages{}; ///< Includes the local node's page.
  std::map<node_id, peer_link_state> links{};    ///< From the local node to each peer.
  std::set<node_id> wiped{}; ///< Nodes that had lost their disks when they connected.

  /// Returns the page of the leader with the highest term, or else the page with the newest
  /// configuration. Null if no page lists any voters.
  [[nodiscard]] const group_page* most_current() const;
  [[nodiscard]] group_facts facts() const;
};

} // namespace caucus
