#pragma once

#include "actors/cluster/records/records.hpp"
#include "base/result.hpp"

namespace caucus::cluster {

// What a group's record says about its replicas. Pure.

/// The voters that have their data and haven't been removed.
node_set intact_voters(const node_list& all, const group_record& group);

/// Whether no replica is missing, or on a node that was removed.
bool is_whole(const node_list& all, const group_record& group);

/// Whether a majority of a placed group's voters was wiped or removed. Silent nodes don't count as
/// lost. Only an operator's command ends this state.
bool is_lost(const node_list& all, const group_record& group);
std::string describe_loss(const node_list& all, const std::string& name, const group_record& group);

/// Whether the replicas that a group still has can never again acknowledge anything.
bool is_deletion_done(const node_list& all, const group_record& group);
std::string describe_deletion(const node_list& all, const std::string& name,
                              const group_record& group);

/// Why a handle with this incarnation can't be used. `group` is null if there is no record.
result<void> check_usable(const node_list& all, const std::string& name, const group_record* group,
                          uint64_t incarnation);
/// Whether a backup may take the group's place.
result<void> check_replaceable(const node_list& all, const std::string& name,
                               const group_record* group);
/// Fails if a replica could come back: its node is neither connected nor removed.
result<void> check_fenced(const node_list& all, const group_record& group,
                          const node_set& connected);

/// "node 1, node 2"
std::string list_nodes(const node_set& nodes);

/// What a handle from before the group's recovery is told.
error refusal_after_recovery(const std::string& name);

} // namespace caucus::cluster
