#pragma once

// How a node that was started with etcd's flags finds its id and its cluster.

#include "apps/kv/members/member_file.hpp"
#include "apps/kv/store_options.hpp"

namespace kv {

/// Sets `id`, `members`, `cluster` and `join` in `options.node`: from the data directory if it has
/// a log, and otherwise from `options.etcd` and from what the listed peers say. Blocks for up to a
/// minute if the node is to join. @returns what the directory now records.
caucus::result<member_file> choose_membership(store_options& options);

/// After an offline restore, records the founders that its flags list. As with etcd, they then
/// count instead of the flags of the first start. Does nothing if the flags are the defaults.
caucus::result<void> record_restored_membership(const store_options& options);
/// Whether `record_restored_membership` has prepared this directory.
bool has_restored_membership(const std::string& directory);

} // namespace kv
