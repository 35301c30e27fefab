#pragma once

#include "persistence/database/database.hpp"
#include "persistence/disk/file.hpp"

namespace caucus::persistence {

inline constexpr std::string_view memory_database_file = "db-simulated";

/// For simulations: it keeps its records in memory, and has no threads. A flush writes all saved
/// tables into one file. Each read and write also touches a scratch file, so that the faults of a
/// simulated disk reach it.
std::unique_ptr<database> make_memory_database(std::weak_ptr<directory> disk);

} // namespace caucus::persistence
