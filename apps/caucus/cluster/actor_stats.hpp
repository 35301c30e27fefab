#pragma once

#include "apps/caucus/cluster/cluster_options.hpp"

#include <map>
#include <set>

namespace caucus_tool {

/// Statistics from all nodes about their shards and about the groups that exchange messages.
struct actor_stats {
  /// Each group's statistics, from its leader or, if no leader responded, from another replica.
  std::map<std::string, json> groups;
  /// The memory use of each group's largest replica.
  std::map<std::string, int64_t> memory_bytes;
  std::vector<json> slow_calls; ///< Of all nodes, each with its `node`.
  std::set<json> crashed_calls;
  std::vector<uint64_t> unresponsive_nodes;
  /// A node didn't respond although the cluster is connected to it.
  bool has_unqueried_replicas = false;

  /// Queries every connected node in `cluster`, which is a response to `/v1/cluster`.
  static actor_stats gather(cluster_client& client, const node_response& cluster);
};

/// What the catalog knows about groups that may be missing from `actor_stats`.
struct group_coverage {
  /// The number of groups that are lost or have no majority. Their statistics are missing or stale.
  int64_t unavailable = 0;
  /// The number of other open groups that no node has reported on, as just after a restart.
  int64_t unreported = 0;
  /// Why the copy of the catalog may be stale. Empty if it is current.
  std::string catalog_problem;
  /// For each kind of named actors, how many shards the catalog has and how many it should have.
  std::map<std::string, std::pair<int64_t, int64_t>> shards;

  /// Lists the groups on the node that `cluster` came from. Throws `failure` if that fails.
  static group_coverage gather(cluster_client& client, const node_response& cluster,
                               const actor_stats& stats);
  /// A warning that the output may be incomplete. Empty if the statistics cover all open groups.
  [[nodiscard]] std::string warning() const;
};

} // namespace caucus_tool
