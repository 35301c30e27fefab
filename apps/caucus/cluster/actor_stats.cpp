#include "apps/caucus/cluster/actor_stats.hpp"

#include "actors/shards/shard_names.hpp"
#include "apps/caucus/cluster/cluster_info.hpp"
#include "apps/caucus/cluster/group_listing.hpp"
#include "apps/caucus/cluster/node_addresses.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"

namespace caucus_tool {

actor_stats actor_stats::gather(cluster_client& client) {
  constexpr std::chrono::seconds node_timeout{5};
  actor_stats stats;
  const auto cluster = read_node_list(client);
  for (const auto& node : array_field(cluster.fields, "nodes")) {
    const auto id = static_cast<uint64_t>(int_field(node, "node"));
    if (!bool_field(node, "is_connected")) {
      stats.unresponsive_nodes.push_back(id);
      continue;
    }
    const auto address = address_in_list(cluster, node);
    const auto response = require_from_node(
      id, address ? client.get_from(*address, "/v1/actor-stats", node_timeout) : address.reason());
    if (!response) {
      const bool is_older = response.reason().code == caucus::errc::not_found;
      (is_older ? stats.older_nodes : stats.unresponsive_nodes).push_back(id);
      stats.has_unqueried_replicas = stats.has_unqueried_replicas || !is_older;
      continue;
    }
    stats.feature_level =
      std::max(stats.feature_level, int_field(response->fields, "feature_level"));
    for (const auto& group : array_field(response->fields, "groups")) {
      const auto name = string_field(group, "group");
      auto& memory = stats.memory_bytes[name];
      memory = std::max(memory, int_field(group, "memory_bytes"));
      auto& known = stats.groups[name];
      if (known.is_null() || bool_field(group, "is_leader"))
        (known = group)["node"] = id;
    }
  }
  return stats;
}

group_coverage group_coverage::gather(cluster_client& client) {
  group_coverage coverage;
  const auto listed = value_or_throw(list_catalog_groups(client, fetch_cluster_info(client).from));
  for (const auto& group : array_field(listed.fields, "groups")) {
    const auto state = string_field(group, "state");
    if (state == "deleting")
      continue;
    // A catalog without a majority can't record a loss, so that only `health` shows it.
    const bool is_lost = state == "lost" || string_field(group, "health") == "lost";
    coverage.unavailable += is_lost || bool_field(group, "lacks_majority") ? 1 : 0;
    const auto name = string_field(group, "group");
    if (const auto shard = caucus::parse_shard_name(name)) {
      auto& [present, total] = coverage.shards[caucus::kind_of(name)];
      ++present;
      total = shard->count;
    }
  }
  return coverage;
}

std::string group_coverage::warning() const {
  return unavailable == 0 ? ""
                          : "this may be incomplete: " + std::to_string(unavailable)
                              + " groups are lost or have no majority (see caucus groups --all)";
}

} // namespace caucus_tool
