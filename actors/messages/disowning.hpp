#pragma once

#include "actors/messages/node_context.hpp"

namespace caucus {

// A node that finds proof that its data directory isn't the one that its cluster counts on stops
// serving, and records that for its next start.

/// The log keeps the storage's version as the directory of this peer, which can't exist.
inline constexpr node_id storage_version_key{UINT64_MAX};
/// Set in that number: the directory is an old copy. The rest is the version that others know.
inline constexpr uint64_t old_copy_flag = uint64_t{1} << 63;
/// The same: the directory has founded a second cluster.
inline constexpr uint64_t second_cluster_flag = uint64_t{1} << 62;

/// `own_past` has the version once it is durable.
void write_storage_version(node_context& node, uint64_t version);

/// Compares the directory with what the catalog has recorded for this node. If the catalog knows a
/// later version, of this directory or of one that has replaced it, the node is disowned.
bool disown_if_old_copy(node_context& node, directory_id recorded, uint64_t recorded_version);
/// `peer` knows an earlier directory of this node, which has founded groups without it.
void disown_second_cluster(node_context& node, node_id peer);

/// What an operator can do about that.
std::string ways_out_of_second_cluster();

} // namespace caucus
