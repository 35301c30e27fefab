#pragma once

#include "caucus/detail/handler_thunks.hpp"
#include "caucus/snapshot.hpp"
#include "raft/entry.hpp"

namespace caucus {

/// The type-erased form of the template below.
result<void> write_first_snapshot(state_operations operations, std::shared_ptr<void> state,
                                  raft::entry_id last, snapshot_sink& into);

/// Writes the content of a snapshot of a replicated actor that has this state after the entry
/// `last`, and no sessions or timers. A program that imports data from elsewhere puts it into a
/// backup file, and restores that.
template <class State>
result<void> write_first_snapshot(State state, raft::entry_id last, snapshot_sink& into) {
  return write_first_snapshot(handlers::operations_of<State>(),
                              std::make_shared<State>(std::move(state)), last, into);
}

} // namespace caucus
