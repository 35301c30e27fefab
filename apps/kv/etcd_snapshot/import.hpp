#pragma once

#include "apps/kv/store_options.hpp"
#include "persistence/disk/file.hpp"

namespace kv {

/// Runs before the node or any thread starts. Refuses a data directory that holds etcd's files. If
/// `node.restore_file` is an etcd snapshot, or the import is offline, prepares a backup in the data
/// directory. Sets `node.restore_file` to a prepared backup, also to one from an earlier run, or
/// clears it if the node has begun with that snapshot before.
caucus::result<void> prepare_import(store_options& options);
/// Opens a snapshot or backup for reading. Refuses the database of a running etcd.
caucus::result<std::unique_ptr<caucus::persistence::file>>
open_import_file(const std::string& path);

/// Runs once the node has opened the store. Removes what the import no longer needs.
void finish_import(const store_options& options);

} // namespace kv
