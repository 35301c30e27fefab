// `caucus snapshot-kind`: makes sure that no replica of a kind executes its present log again.

#include "apps/caucus/cluster/actor_stats.hpp"
#include "apps/caucus/cluster/cluster_info.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/group_listing.hpp"
#include "apps/caucus/cluster/node_addresses.hpp"
#include "base/printable.hpp"
#include "transport/http/percent.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

/// Returns the last entry in the replica's new snapshot. Removes the node from `nodes` if it
/// doesn't answer, so that the other groups don't wait for it again.
caucus::result<int64_t> snapshot_replica(cluster_client& client, node_addresses& nodes,
                                         uint64_t node, const std::string& group) {
  if (!nodes.contains(node))
    return caucus::error{caucus::errc::unreachable, "the node isn't reachable"};
  const auto path = "/v1/groups/" + caucus::http::to_percent(group);
  // This fails at once for a replica that doesn't run, while a request for a snapshot is repeated.
  const auto status = require_from_node(
    node, client.get_from(nodes.at(node), path + "/execution", cluster_client::diagnosis_timeout));
  if (!status) {
    if (status.reason().code == caucus::errc::unreachable)
      nodes.erase(node);
    return status.reason();
  }
  if (auto problem = string_field(status->fields, "problem"); !problem.empty())
    return caucus::error{caucus::errc::machine_failed, std::move(problem)};
  const auto made = client.post_to(nodes.at(node), path + "/snapshot", json::object());
  if (!made)
    return made.reason();
  return int_field(made->fields, "index");
}

/// Returns why replicas may still execute old entries, by node.
std::map<uint64_t, std::string> snapshot_all_replicas(cluster_client& client, node_addresses& nodes,
                                                      const json& group) {
  constexpr int attempts_max = 25;
  constexpr std::chrono::milliseconds pause{200};
  const auto name = string_field(group, "group");
  std::map<uint64_t, caucus::result<int64_t>> made;
  int64_t newest = 0;
  for (const auto* list : {"nodes", "moves_to"})
    for (const uint64_t node : array_field(group, list))
      if (!made.contains(node))
        if (const auto& index =
              made.emplace(node, snapshot_replica(client, nodes, node, name)).first->second)
          newest = std::max(newest, *index);
  std::map<uint64_t, std::string> problems;
  for (auto& [node, index] : made) {
    for (int attempt = 0; index && *index < newest && attempt < attempts_max; ++attempt) {
      if (attempt != 0)
        std::this_thread::sleep_for(pause);
      index = snapshot_replica(client, nodes, node, name);
    }
    if (!index || *index < newest)
      problems[node] = index ? "it is behind the other replicas" : index.reason().what;
  }
  return problems;
}

/// These are part of the state, so a snapshot keeps their messages.
void print_pending_work(cluster_client& client, const node_response& cluster,
                        const std::set<std::string>& groups) {
  for (const auto& [name, stats] : actor_stats::gather(client, cluster).groups) {
    const auto timers = int_field(stats, "timers");
    const auto paused = int_field(stats, "paused_actors");
    if (groups.contains(name) && timers + paused != 0)
      std::cout << caucus::printable(name) << " still has timers: " << timers
                << ", paused actors: " << paused << '\n';
    if (const auto undelivered = int_field(stats, "undelivered"); undelivered != 0)
      std::cout << caucus::printable(name) << " still has undelivered messages: " << undelivered
                << '\n';
  }
}

} // namespace

int run_snapshot_kind(const cluster_options& options) {
  const auto& kind = options.group;
  auto client = options.make_client();
  const auto cluster = require_current_cluster_info(client);
  auto nodes = find_connected_nodes(cluster);
  std::set<std::string> groups;
  size_t failures = 0;
  for (const auto& group : list_catalog_groups(client, cluster)) {
    const auto name = string_field(group, "group");
    if (bool_field(group, "is_placed") ? !name.starts_with(kind + "/") : kind != "_/" + name)
      continue;
    groups.insert(name);
    for (const auto& [node, problem] : snapshot_all_replicas(client, nodes, group)) {
      std::cout << caucus::printable(name) << " on node " << node << ": "
                << caucus::printable(problem) << '\n';
      ++failures;
    }
  }
  if (groups.empty())
    throw no_such_kind(kind);
  print_pending_work(client, cluster, groups);
  if (failures != 0)
    throw failure{1, "replicas that may execute old commands again: " + std::to_string(failures)};
  std::cout << "all replicas have a snapshot; groups: " << groups.size() << '\n';
  return 0;
}

} // namespace caucus_tool
