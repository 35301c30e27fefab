#pragma once

// What a start makes of the states in the node's database.

#include "actors/node/startup/group_beginning.hpp"
#include "persistence/database/saved_states.hpp"

namespace caucus {

/// Like `choose_beginning`, but takes the group's state in the database unless a snapshot is newer.
/// Of a sound database it reads only the state's head.
result<group_beginning> choose_saved_beginning(const persistence::recovered_group& known,
                                               const snapshot_store& store, node_id self,
                                               const persistence::saved_states& states,
                                               persistence::state_slot& slot);

/// Frees the states of groups that the log doesn't have, and all tables that were never saved.
result<void> remove_unknown_states(persistence::directory& dir,
                                   const persistence::wal_recovery& log,
                                   persistence::saved_states& states);

} // namespace caucus
