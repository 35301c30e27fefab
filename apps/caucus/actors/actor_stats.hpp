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
  std::vector<uint64_t> silent_nodes;
  std::vector<uint64_t> older_nodes; ///< Their release has no named actors.
  bool has_unasked_replicas = false; ///< A silent node is connected to the others.
  int64_t feature_level = 0;         ///< The highest that a node has in force.

  /// Asks every node that is connected. Throws `failure` if none answers.
  static actor_stats gather(cluster_client& nodes);
};

/// What the catalog says about the groups that the numbers may lack.
struct group_coverage {
  /// Lost, or without a majority: their numbers are missing or old.
  int64_t unavailable = 0;
  /// By kind of named actors: how many shards the catalog has, and how many it should have.
  std::map<std::string, std::pair<int64_t, int64_t>> shards;

  /// Throws `failure`.
  static group_coverage gather(cluster_client& nodes);
  /// For people; empty if all groups are available.
  [[nodiscard]] std::string warning() const;
};

} // namespace caucus_tool
