#pragma once

#include "actors/records/memory_pool.hpp"
#include "persistence/database/memory_database.hpp"
#include "persistence/database/rocks_database.hpp"

namespace caucus {

/// What a node gives to its machines' records, besides memory. The defaults are those of a
/// simulation.
struct scratch_resources {
  bool has_threads = false; ///< RocksDB needs some.
  /// False while it would be in vain to write to the disk.
  std::function<bool()> may_have_room = [] { return true; };
  /// The disk lacks so many bytes. `is_memory_full`: so records have nowhere to go.
  std::function<void(uint64_t bytes, bool is_memory_full)> on_no_room = [](uint64_t, bool) {};
};

/// The memory and the database that the machines of one node share. Each gets half of the budget.
/// Nothing in the database is needed after a restart. Thread-safe.
struct scratch_space {
  scratch_space(const std::weak_ptr<persistence::directory>& directory, uint64_t memory_bytes,
                scratch_resources given = {})
    : resources{std::move(given)},
      memory{std::make_shared<records::memory_pool>(memory_bytes / 2)},
      database{resources.has_threads ? persistence::make_rocks_database(directory, memory_bytes / 2)
                                     : persistence::make_memory_database(directory)} {}

  const scratch_resources resources;
  const std::shared_ptr<records::memory_pool> memory;
  const std::unique_ptr<persistence::database> database;
};

} // namespace caucus
