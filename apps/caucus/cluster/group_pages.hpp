#pragma once

#include "apps/caucus/nodes/cluster_client.hpp"

namespace caucus_tool {

/// The groups that a node has open, in the order of their names, from as many pages as it takes.
/// `fields` is like one page; `text` isn't set. `from`: whom to ask; nothing: whoever answers.
caucus::result<node_answer> all_groups(cluster_client& nodes, bool only_trouble, size_t groups_max,
                                       const std::optional<caucus::endpoint>& from = {});

/// All that the cluster's catalog has.
caucus::result<node_answer> groups_of_cluster(cluster_client& nodes,
                                              const std::optional<caucus::endpoint>& from = {});

} // namespace caucus_tool
