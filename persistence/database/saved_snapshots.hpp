#pragma once

// A state in the database as a snapshot of its group.

#include "persistence/database/saved_state.hpp"
#include "persistence/disk/file.hpp"
#include "persistence/log/wal_recovery.hpp"

namespace caucus::persistence {

/// With the members that the log has at the state's last entry.
kept_snapshot snapshot_of(const saved_state& state, const recovered_group& log);

/// Writes its file, durably. Without a `name`, that is the usual one of a snapshot.
result<void> write_snapshot_file(const saved_state& state, const recovered_group& log,
                                 cluster_id cluster, directory& into, std::string name = {});

} // namespace caucus::persistence
