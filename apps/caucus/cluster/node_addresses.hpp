#pragma once

#include "apps/caucus/cluster/cluster_options.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"

#include <map>

namespace caucus_tool {

/// By the node's id.
using node_addresses = std::map<uint64_t, caucus::endpoint>;

inline node_addresses find_connected_nodes(const node_response& cluster) {
  node_addresses found;
  for (const auto& node : array_field(cluster.fields, "nodes"))
    if (const auto address = address_in_list(cluster, node);
        address && bool_field(node, "is_connected"))
      found.emplace(int_field(node, "node"), *address);
  return found;
}

} // namespace caucus_tool
