#pragma once

#include "persistence/log/wal.hpp"

namespace caucus {

// What a start does with a data directory that the node has disowned (messages/disowning.hpp).

/// Whether a replica has begun its group's history, by an election or with a backup.
bool has_founded_group(const persistence::wal_recovery& found, node_id self);
/// Whether a caller may have been told that a command was committed.
bool may_have_acknowledged(const persistence::wal_recovery& found);

/// Removes the log and the snapshots. Precondition: the log is closed.
result<void> discard_state(persistence::directory& dir);
/// Stages that all replicas are newcomers from now on. They keep their logs.
void forget_votes(persistence::wal_recovery& found, persistence::wal& log);

} // namespace caucus
