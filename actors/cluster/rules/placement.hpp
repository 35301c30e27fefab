#pragma once

#include "actors/cluster/records/commands.hpp"
#include "base/result.hpp"

namespace caucus::cluster {

// Which nodes a group should be on. Pure.

/// How many voters the group is to have, once there are enough nodes.
uint64_t replicas_of(const group_command& begun);
result<std::vector<uint64_t>> choose_founders(const node_list& all, const group_command& begun);
/// For a group that the nodes' programs open themselves: all nodes that stay. Fails while a node
/// may have such a group that the catalog hasn't heard of.
result<std::vector<uint64_t>> choose_own_founders(const node_list& all);

/// Whether a silent node may be emptied without an operator. At least three nodes must stay.
bool may_presume_dead(const node_list& all, uint64_t node);

/// The nodes that could take another replica of the group, those with the fewest first.
std::vector<uint64_t> candidates_for(const node_list& all, const std::string& name,
                                     const group_record& group);
/// It moves, is on a node that doesn't stay, has too many replicas, or lacks one that a node could
/// take.
bool needs_care(const node_list& all, const std::string& name, const group_record& group);

/// What is known beside the catalog.
struct observed_nodes {
  node_set alive{};
  node_set voters{}; ///< Of the group, now.
  std::vector<uint64_t> candidates{};
  node_set unfit{}; ///< Nodes that the group moves to, and whose programs don't offer its kind.
};
/// The voters that the group should have. A draining node keeps a replica that no other can take; a
/// leaving one only if it is the last, or while a candidate is away.
node_set choose_voters(const node_list& all, const group_record& group, const observed_nodes& now);

/// The catalog's own voters: at most five. `now.alive` includes those that are away only lately.
node_set choose_catalog_voters(const node_list& all, const observed_nodes& now);
inline constexpr size_t catalog_voters_max = 5;

} // namespace caucus::cluster
