#pragma once

#include "actors/cluster/records/commands.hpp"
#include "caucus/options.hpp"

#include <map>

namespace caucus::cluster {

/// The node's options with those of a group in their place. The error names a setting that a group
/// can't have, or its range.
result<node_options> with_settings(node_options options,
                                   const std::map<std::string, uint64_t>& settings);

/// Refuses more replicas than a group can have, and fewer than the command names nodes.
result<void> check_replica_count(const group_command& x);
/// The checks of a `configure` command that don't need the catalog.
result<void> check_changes(const group_command& x);

/// `KIND/NAME`
result<void> check_group_name(const std::string& name);
/// The shards of a kind divide what one group may have: the log that a start replays, and the
/// entries in memory.
node_options options_of_shard(node_options options, uint32_t shards);

result<void> check_kind(const std::string& kind);

} // namespace caucus::cluster
