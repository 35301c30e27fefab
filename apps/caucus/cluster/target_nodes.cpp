#include "apps/caucus/cluster/target_nodes.hpp"

namespace caucus_tool {

std::vector<target_node> target_nodes(const cluster_options& options, cluster_client& client) {
  if (options.node != 0)
    return {{options.node, value_or_throw(client.address_of(options.node))}};
  std::vector<target_node> targets;
  const auto status = value_or_throw(client.get("/v1/status"));
  for (const auto& node : array_field(status.fields, "nodes"))
    targets.push_back(
      {static_cast<uint64_t>(int_field(node, "node")), address_in_list(status, node)});
  return targets;
}

caucus::result<node_response> require_from_node(uint64_t node,
                                                caucus::result<node_response> response) {
  const auto responder = response ? int_field(response->fields, "node") : 0;
  if (!response || responder == static_cast<int64_t>(node))
    return response;
  return caucus::error{caucus::errc::identity_mismatch,
                       (responder == 0 ? "another program" : "node " + std::to_string(responder))
                         + " answers at " + to_string(response->from)};
}

} // namespace caucus_tool
