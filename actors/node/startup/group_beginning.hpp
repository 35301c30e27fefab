#pragma once

#include "actors/group/snapshot_schedule.hpp"
#include "actors/storage/snapshot_store.hpp"
#include "persistence/log/missing_tail.hpp"
#include "raft/recovered_state.hpp"

namespace caucus {

/// What a group that the log knows begins with at a start.
struct group_beginning {
  std::vector<persistence::kept_snapshot> snapshots; ///< Known and not found damaged; no bytes.
  std::optional<persistence::kept_snapshot> loaded;  ///< The newest; nothing: an empty state.
  std::vector<error> damaged;                        ///< Why newer ones can't be loaded.
  index_t damaged_end;                               ///< Of the newest of these; 0: there is none.
  snapshot_schedule::backlog backlog;                ///< Since `loaded`.
  /// Why what came before the log can't be read any more: its leader has to send it (E-11). `none`:
  /// it can.
  error lost;
};

/// Reads snapshots as a whole, until one is sound. `wal_corrupt` if the log's front is gone, no
/// snapshot of it can be read, and `self` is the only voter.
result<group_beginning> choose_beginning(const persistence::recovered_group& known,
                                         const snapshot_store& store, node_id self);

/// For the group's core, `applied` left to the caller. Takes the log's parts out of `from_disk`.
raft::recovered_state core_state(persistence::recovered_group& from_disk);

/// Whether an earlier replica in this data directory may have voted: the group has begun anew, or
/// the cluster has moved it here, perhaps not for the first time.
bool may_be_successor(const persistence::recovered_group& x);

/// What an operator says to let what this node has of a damaged group be forgotten. It names the
/// replica, so that an option that is left in place does no harm to the next one.
std::string permission_to_begin_anew(const persistence::group_descriptor& x,
                                     const std::string& name);
/// For people: what to do about a group that is damaged here.
std::string how_to_begin_anew(const persistence::recovered_group& x, const std::string& name,
                              node_id self);

/// Removes what a start finds of snapshots that the log knows nothing of: unfinished, or not told
/// it before the end came. Up to `spare_files` older snapshots of each group stay. All of a group's
/// complete files stay while every snapshot that the log lists for it is unreadable, unless the
/// database has its state.
result<void> remove_unknown_snapshots(persistence::directory& dir,
                                      const persistence::wal_recovery& found, size_t spare_files,
                                      const persistence::saved_ends& saved = {});

} // namespace caucus
