#pragma once

#include "apps/caucus/nodes/cluster_client.hpp"

namespace caucus_tool {

/// Fetches `/v1/cluster` from a node whose copy of the catalog is up to date. If that isn't
/// possible, returns what a node knows, and the field `problem` says why. Throws `failure`.
node_response fetch_cluster_info(cluster_client& client);

/// Like `fetch_cluster_info`, but also throws if no node has a list of the cluster's nodes.
node_response require_cluster_info(cluster_client& client);

/// For commands that must not act on a stale catalog. Throws `failure` if no node can read the
/// current one.
node_response require_current_cluster_info(cluster_client& client);

} // namespace caucus_tool
