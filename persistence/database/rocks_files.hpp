#pragma once

#include "persistence/disk/file.hpp"

#include <rocksdb/file_system.h>

namespace caucus::persistence {

/// Is told of a failed attempt to create or write the file with this name. Returns whether to try
/// again, and may wait before that.
using retry_rule = std::function<bool(const std::string& name, const error& why)>;

/// Gives RocksDB scratch files for its records, and keeps their names and all else in memory. So it
/// works with any `directory`, also one that a program has brought, and leaves nothing behind.
std::shared_ptr<rocksdb::FileSystem> make_rocks_files(std::weak_ptr<directory> disk,
                                                      retry_rule retries);

} // namespace caucus::persistence
