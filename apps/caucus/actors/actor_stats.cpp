#include "apps/caucus/actors/actor_stats.hpp"

#include "actors/messages/shard_names.hpp"
#include "apps/caucus/cluster/asked_nodes.hpp"
#include "apps/caucus/cluster/group_pages.hpp"

namespace caucus_tool {

actor_stats actor_stats::gather(cluster_client& nodes) {
  constexpr std::chrono::seconds silence{5};
  actor_stats found;
  auto cluster = or_fail(nodes.get("/v1/cluster"));
  if (list_of(cluster.fields, "nodes").empty()) // That node hasn't read the catalog.
    cluster = or_fail(nodes.get("/v1/cluster?fresh=true"));
  for (const auto& node : list_of(cluster.fields, "nodes")) {
    const auto id = static_cast<uint64_t>(number_of(node, "node"));
    if (!truth_of(node, "is_connected")) {
      found.silent_nodes.push_back(id);
      continue;
    }
    const auto address = number_of(node, "node") == number_of(cluster.fields, "node")
                           ? cluster.from
                           : caucus::parse_endpoint(text_of(node, "address"));
    const auto page = only_from(id, address ? nodes.get_from(*address, "/v1/actor-stats", silence)
                                            : address.reason());
    if (!page) {
      const bool is_older = page.reason().code == caucus::errc::not_found;
      (is_older ? found.older_nodes : found.silent_nodes).push_back(id);
      found.has_unasked_replicas = found.has_unasked_replicas || !is_older;
      continue;
    }
    found.feature_level = std::max(found.feature_level, number_of(page->fields, "feature_level"));
    for (const auto& group : list_of(page->fields, "groups")) {
      const auto name = text_of(group, "group");
      auto& memory = found.memory_bytes[name];
      memory = std::max(memory, number_of(group, "memory_bytes"));
      auto& known = found.groups[name];
      if (known.is_null() || truth_of(group, "is_leader"))
        (known = group)["node"] = id;
    }
  }
  return found;
}

group_coverage group_coverage::gather(cluster_client& nodes) {
  group_coverage found;
  const auto listed = or_fail(groups_of_cluster(nodes));
  for (const auto& group : list_of(listed.fields, "groups")) {
    const auto state = text_of(group, "state");
    if (state == "deleting")
      continue;
    found.unavailable += state == "lost" || truth_of(group, "lacks_majority") ? 1 : 0;
    const auto name = text_of(group, "group");
    if (const auto shard = caucus::parse_shard_name(name)) {
      auto& [present, all] = found.shards[name.substr(0, name.find('/'))];
      ++present;
      all = shard->count;
    }
  }
  return found;
}

std::string group_coverage::warning() const {
  return unavailable == 0 ? ""
                          : "this may be incomplete: " + std::to_string(unavailable)
                              + " groups are lost or have no majority (see caucus groups --all)";
}

} // namespace caucus_tool
