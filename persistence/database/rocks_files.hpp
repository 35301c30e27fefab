#pragma once

#include "persistence/disk/file.hpp"

#include <rocksdb/file_system.h>

#include <atomic>
#include <functional>

namespace caucus::persistence {

/// Is told of a failed attempt to create or write the file with this name. Returns whether to try
/// again, and may wait before that.
using retry_rule = std::function<bool(const std::string& name, const error& why)>;

/// Gives RocksDB the files of any `directory`, also one that a program has brought or a test
/// simulates. It ignores the folders in RocksDB's paths. RocksDB reports some failures to open or
/// list files as damage, so `on_failed_open` hears of those that aren't.
///
/// Once `is_closed`, which must outlive the result, no file is made. RocksDB 9's destructor would
/// write a new manifest, also for a database that was removed.
std::shared_ptr<rocksdb::FileSystem>
make_rocks_files(std::shared_ptr<directory> files, retry_rule retries,
                 std::function<void(const error&)> on_failed_open,
                 const std::atomic<bool>& is_closed);

} // namespace caucus::persistence
