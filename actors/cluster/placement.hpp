#pragma once

#include "actors/cluster/commands.hpp"
#include "base/result.hpp"

namespace caucus::cluster {

// Which nodes a group should be on. Pure.

/// How many voters the group is to have, once there are enough nodes.
uint64_t replicas_of(const group_command& begun);
result<std::vector<uint64_t>> choose_founders(const roster& all, const group_command& begun);

/// The nodes that could take another replica of the group, those with the fewest first.
std::vector<uint64_t> candidates_for(const roster& all, const std::string& name,
                                     const group_record& group);
/// It moves, is on a node that doesn't stay, or lacks a replica that a node could take.
bool needs_care(const roster& all, const std::string& name, const group_record& group);

/// What is known beside the directory.
struct circumstances {
  node_set alive{};
  node_set voters{}; ///< Of the group, now.
  std::vector<uint64_t> candidates{};
};
/// The voters that the group should have. A draining node keeps a replica that no other can take; a
/// leaving one only if it is the last, or while a candidate is away.
node_set choose_voters(const roster& all, const group_record& group, const circumstances& now);

/// The directory's own voters: at most five. `now.alive` includes those that are away only lately.
node_set choose_directory_voters(const roster& all, const circumstances& now);
inline constexpr size_t directory_voters_max = 5;

} // namespace caucus::cluster
