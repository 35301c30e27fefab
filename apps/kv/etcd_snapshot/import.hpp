#pragma once

#include "apps/kv/server/store_options.hpp"

namespace kv {

/// Runs before the node starts. Refuses a data directory that holds etcd's files. If
/// `node.restore_file` is an etcd snapshot, converts it to a backup and names that instead.
caucus::result<void> prepare_import(store_options& options);
/// Runs once the node has opened the store. Removes what the import no longer needs.
void finish_import(const store_options& options);

} // namespace kv
