#pragma once

#include "persistence/database/database.hpp"
#include "persistence/disk/file.hpp"

namespace caucus::persistence {

/// RocksDB in scratch files. It is open only while it has a table.
std::unique_ptr<database> make_rocks_database(std::weak_ptr<directory> disk, uint64_t memory_bytes);

} // namespace caucus::persistence
