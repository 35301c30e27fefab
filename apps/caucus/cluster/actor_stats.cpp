#include "apps/caucus/cluster/actor_stats.hpp"

#include "actors/shards/shard_names.hpp"
#include "apps/caucus/cluster/cluster_health.hpp"
#include "apps/caucus/cluster/group_listing.hpp"
#include "apps/caucus/cluster/node_addresses.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"
#include "base/printable.hpp"

namespace caucus_tool {

namespace {

/// Whether `stats` may lack the group. Every running shard has statistics, but another group has
/// them only if it exchanges messages.
bool is_unreported(const json& group, const actor_stats& stats) {
  const auto name = string_field(group, "group");
  if (string_field(group, "state") == "closed" || stats.groups.contains(name))
    return false;
  if (caucus::parse_shard_name(name))
    return bool_field(group, "has_begun");
  const auto& nodes = array_field(group, "nodes");
  return !nodes.empty() && std::ranges::all_of(nodes, [&](const json& node) {
    return std::ranges::any_of(stats.unresponsive_nodes, [&](uint64_t id) { return node == id; });
  });
}

} // namespace

actor_stats actor_stats::gather(cluster_client& client, const node_response& cluster) {
  constexpr std::chrono::seconds node_timeout{5};
  actor_stats stats;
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
      stats.unresponsive_nodes.push_back(id);
      stats.has_unqueried_replicas = true;
      continue;
    }
    for (const auto& call : array_field(response->fields, "slow_calls"))
      stats.slow_calls.emplace_back(call)["node"] = id;
    for (const auto& call : array_field(response->fields, "crashed_calls"))
      stats.crashed_calls.insert(call);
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

group_coverage group_coverage::gather(cluster_client& client, const node_response& cluster,
                                      const actor_stats& stats) {
  group_coverage coverage;
  coverage.catalog_problem = string_field(cluster.fields, "problem");
  for (const auto& group : list_catalog_groups(client, cluster)) {
    const auto state = string_field(group, "state");
    if (state == "deleting")
      continue;
    // A catalog without a majority can't record a loss, so only `health` shows it.
    const bool is_lost = state == "lost" || string_field(group, "health") == "lost";
    if (is_lost || bool_field(group, "lacks_majority"))
      ++coverage.unavailable;
    else if (is_unreported(group, stats))
      ++coverage.unreported;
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
  const std::string prefix = "this may be incomplete: ";
  const auto about_groups = [&](int64_t count, const char* state) {
    return prefix + format_group_count(count) + (count == 1 ? " is " : " are ") + state
           + " (see caucus groups --all)";
  };
  if (unavailable != 0)
    return about_groups(unavailable, "lost or without a majority");
  if (unreported != 0)
    return about_groups(unreported, "not open on any node that has answered");
  return catalog_problem.empty() ? "" : prefix + caucus::printable(catalog_problem);
}

} // namespace caucus_tool
