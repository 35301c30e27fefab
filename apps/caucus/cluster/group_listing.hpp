#pragma once

#include "apps/caucus/command.hpp"
#include "apps/caucus/nodes/cluster_client.hpp"

#include <set>

namespace caucus_tool {

/// Lists the groups that a node has open, sorted by name. Fetches pages until the list ends or has
/// at least `groups_max` groups. In the result, `fields` looks like a single page with all these
/// groups, while `text` is only the first page. Queries the node `from`, or any node if that is
/// unset.
caucus::result<node_response> list_node_groups(cluster_client& client, bool only_unhealthy,
                                               size_t groups_max,
                                               const std::optional<caucus::endpoint>& from = {});

/// Fetches all pages of `/v1/cluster/groups` from the node that has sent `cluster`, and merges
/// them into one. Throws `failure`.
json fetch_catalog_pages(cluster_client& client, const node_response& cluster);

/// The array of all groups, from the node that has sent `cluster`. Throws `failure`.
json list_catalog_groups(cluster_client& client, const node_response& cluster);

/// The array of all groups, from a node whose catalog is up to date. Throws `failure`.
json list_current_groups(cluster_client& client);

/// The names of a kind's shards or placed groups.
std::vector<std::string> find_groups_of_kind(const json& catalog_groups, const std::string& kind);

/// For a kind that has no groups.
failure no_such_kind(const std::string& kind);

/// The shards that the catalog lacks, or is deleting, although it has others of their kind.
std::set<std::string> find_missing_shards(const json& catalog_groups);

/// Such as "2 groups: 'a/x', 'a/y'". Names only the first few.
std::string format_group_names(const std::set<std::string>& groups);

} // namespace caucus_tool
