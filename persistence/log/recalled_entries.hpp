#pragma once

#include "persistence/log/log_reader.hpp"
#include "persistence/log/wal_recovery.hpp"

namespace caucus::persistence {

/// Completes what `wal::recall` has told: the configurations and the last entry. Reads the group's
/// whole log.
result<void> read_entries_of(recovered_group& group, log_reader& from);

} // namespace caucus::persistence
