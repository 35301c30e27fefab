#pragma once

#include "persistence/database/database.hpp"

namespace caucus::persistence {

/// Fills an empty table. Fails with `stopping` as soon as `is_stopping` says so.
result<void> copy_records(
  const table_reader& from, database_table& into,
  const std::function<bool()>& is_stopping = [] { return false; });

/// Makes all saved tables durable, and copies those that aren't writable. That is for a stop: while
/// the node runs, each replica copies its own. Goes on after a failure, and returns one: `no_space`
/// if another attempt may save more.
result<void> copy_failed_tables(database& tables);

} // namespace caucus::persistence
