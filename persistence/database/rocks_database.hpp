#pragma once

#include "persistence/database/database.hpp"
#include "persistence/disk/file.hpp"

namespace caucus::persistence {

/// Begins the names of all its files.
inline constexpr std::string_view database_prefix = "db-";

/// RocksDB. It makes no file before the first table. The directory is a weak pointer, so that a
/// node's stop releases its lock.
std::unique_ptr<database> make_rocks_database(std::weak_ptr<directory> disk, uint64_t memory_bytes);
/// Writes nothing. The directory must outlive the result and its tables.
std::unique_ptr<database> make_rocks_reader(directory& disk);

} // namespace caucus::persistence
