#pragma once

#include "apps/caucus/cluster/cluster_options.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"

#include <map>

namespace caucus_tool {

/// By the node's id.
using node_addresses = std::map<uint64_t, caucus::endpoint>;

/// Reads `/v1/cluster` from a node that has read the catalog. Throws `failure`.
inline node_response read_node_list(cluster_client& client) {
  auto cluster = value_or_throw(client.get("/v1/cluster"));
  if (array_field(cluster.fields, "nodes").empty())
    cluster = value_or_throw(client.get("/v1/cluster?fresh=true"));
  return cluster;
}

/// `node` is one of the nodes in `cluster`.
inline caucus::result<caucus::endpoint> address_in_list(const node_response& cluster,
                                                        const json& node) {
  if (int_field(node, "node") == int_field(cluster.fields, "node"))
    return cluster.from;
  return caucus::parse_endpoint(string_field(node, "address"));
}

/// Throws `failure`.
inline node_addresses list_connected_nodes(cluster_client& client) {
  node_addresses found;
  const auto cluster = read_node_list(client);
  for (const auto& node : array_field(cluster.fields, "nodes"))
    if (const auto address = address_in_list(cluster, node);
        address && bool_field(node, "is_connected"))
      found.emplace(int_field(node, "node"), *address);
  return found;
}

} // namespace caucus_tool
