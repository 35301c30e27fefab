#include "apps/caucus/actors/actor_stats.hpp"

#include "apps/caucus/cluster/asked_nodes.hpp"

namespace caucus_tool {

actor_stats actor_stats::gather(cluster_client& nodes) {
  constexpr std::chrono::seconds silence{5};
  actor_stats found;
  const auto cluster = or_fail(nodes.get("/v1/cluster"));
  for (const auto& node : list_of(cluster.fields, "nodes")) {
    if (!truth_of(node, "is_connected"))
      continue;
    const auto id = static_cast<uint64_t>(number_of(node, "node"));
    const auto address = number_of(node, "node") == number_of(cluster.fields, "node")
                           ? cluster.from
                           : caucus::parse_endpoint(text_of(node, "address"));
    const auto page = only_from(id, address ? nodes.get_from(*address, "/v1/actor-stats", silence)
                                            : address.reason());
    if (!page) {
      found.silent_nodes.push_back(id);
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

} // namespace caucus_tool
