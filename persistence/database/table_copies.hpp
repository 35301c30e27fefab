#pragma once

#include "persistence/database/database.hpp"

namespace caucus::persistence {

/// Fills an empty table.
result<void> copy_records(const table_reader& from, database_table& into);

/// Makes a durable copy of each saved table that isn't writable. That is for a stop: while the node
/// runs, each replica copies its own. Goes on after a failure, and returns the first.
result<void> copy_failed_tables(database& tables);

} // namespace caucus::persistence
