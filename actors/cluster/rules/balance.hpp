#pragma once

#include <cstdint>
#include <vector>

namespace caucus::cluster {

// How replicas and leaders are evened out (ADR 0042). Pure. Nodes, zones, kinds and groups are
// numbered from 0 here, so that a round over 100,000 groups stays quick.

using node_number = uint16_t;
inline constexpr node_number no_node = UINT16_MAX;

struct balance_node {
  uint16_t zone = 0;
  uint8_t priority = 100;
  bool is_available = true;   ///< It answers, and stays in the cluster.
  bool has_room = true;       ///< It isn't short of disk space.
  std::vector<bool> offers{}; ///< By kind.
};

struct balance_group {
  std::vector<node_number> voters{}; ///< Of a group that moves, those that it will have.
  std::vector<node_number> chosen{}; ///< By the user.
  uint32_t kind = 0;
  node_number leader = no_node;
  bool may_move = true; ///< It is placed, has all its replicas, and works or is closed.
  bool may_transfer = true;
};

struct balance_view {
  std::vector<balance_node> nodes{};
  std::vector<balance_group> groups{};
};

/// One replica, or one leadership, goes from a node to another.
struct balance_step {
  uint32_t group = 0;
  node_number from = 0;
  node_number to = 0;
  bool is_for_zones = false;
};

/// Spreads groups over the zones, and then replicas over the nodes. A group has one step at most.
/// No step crowds a zone more, or touches a group with a node that isn't available. Each lowers the
/// sum of the squares of the zones' shares, or else that of the nodes' loads, so the plans end.
std::vector<balance_step> plan_replicas(const balance_view& now);

/// The same for leaders, among the voters of a group that have the highest priority.
std::vector<balance_step> plan_leaders(const balance_view& now);

} // namespace caucus::cluster
