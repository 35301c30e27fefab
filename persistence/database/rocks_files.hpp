#pragma once

#include "persistence/disk/file.hpp"

#include <rocksdb/file_system.h>

namespace caucus::persistence {

/// Gives RocksDB scratch files, whose names exist only in memory. So it works with any `directory`,
/// also one that a program has brought, and leaves nothing behind.
std::shared_ptr<rocksdb::FileSystem> make_rocks_files(std::weak_ptr<directory> disk);

} // namespace caucus::persistence
