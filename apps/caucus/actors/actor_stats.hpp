#pragma once

#include "apps/caucus/cluster/cluster_line.hpp"

#include <map>

namespace caucus_tool {

/// What the nodes say about their shards, and about the groups that exchange messages.
struct actor_stats {
  /// By group: the page of its leader, or of another replica if no leader has answered.
  std::map<std::string, json> groups;
  /// By group: the most memory that one of its replicas takes.
  std::map<std::string, int64_t> memory_bytes;
  std::vector<uint64_t> silent_nodes; ///< Connected to the others, but they didn't answer.
  int64_t feature_level = 0;          ///< The highest that a node has in force.

  /// Asks every node that is connected. Throws `failure` if none answers.
  static actor_stats gather(cluster_client& nodes);
};

} // namespace caucus_tool
