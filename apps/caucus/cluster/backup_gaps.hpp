#pragma once

#include "apps/caucus/cluster/cluster_options.hpp"

#include <set>

namespace caucus_tool {

// The groups that the backup of a cluster lacks.

/// The placed groups that a backup can't have: those that are lost, and missing shards. With
/// `--partial` also those that stay unavailable for a few seconds.
std::set<std::string> find_groups_to_leave_out(const cluster_options& options,
                                               cluster_client& client);

/// `verdict` is any object with a group's `reasons`.
bool has_differing_replicas(const json& verdict);
/// Prints nothing if there are no groups.
void warn_of_differing_replicas(const std::set<std::string>& groups);

} // namespace caucus_tool
