#pragma once

#include "apps/caucus/cluster/cluster_options.hpp"

namespace caucus_tool {

/// A node to which a command sends a request of its own, because no other node can answer for it.
struct target_node {
  uint64_t id;
  caucus::result<caucus::endpoint> address;
};

/// The node that the command line names, or else all nodes of the cluster. Throws `failure`.
std::vector<target_node> target_nodes(const cluster_options& options, cluster_client& client);

/// Passes `response` on if it came from `node`, and fails with `identity_mismatch` if it came from
/// another. That can happen because a host name may resolve to several nodes, and a new node may
/// reuse an old node's address.
caucus::result<node_response> require_from_node(uint64_t node,
                                                caucus::result<node_response> response);

} // namespace caucus_tool
