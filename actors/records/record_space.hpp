#pragma once

#include "actors/records/memory_pool.hpp"
#include "persistence/database/database.hpp"

namespace caucus {

/// What a node's records learn from it, and tell it.
struct record_resources {
  /// False while it would be in vain to write to the disk.
  std::function<bool()> may_have_room = [] { return true; };
  /// The disk lacks so many bytes. `is_memory_full`: so records have nowhere to go.
  std::function<void(uint64_t bytes, bool is_memory_full)> on_no_room = [](uint64_t, bool) {};
  std::function<bool()> is_stopping = [] { return false; };
};

/// The memory and the database that the machines of one node share. Thread-safe.
struct record_space {
  record_space(std::shared_ptr<persistence::database> tables, uint64_t memory_bytes,
               record_resources given = {})
    : resources{std::move(given)},
      memory{std::make_shared<records::memory_pool>(memory_bytes)},
      database{std::move(tables)} {}

  const record_resources resources;
  const std::shared_ptr<records::memory_pool> memory;
  const std::shared_ptr<persistence::database> database;
};

} // namespace caucus
