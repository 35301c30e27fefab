#pragma once

#include "actors/group/snapshot_schedule.hpp"
#include "actors/interfaces/caller.hpp"
#include "base/boxed.hpp"
#include "persistence/records/kept_snapshot.hpp"
#include "raft/input.hpp"

#include <optional>
#include <vector>

namespace caucus {

/// What a replica knows of its group's snapshots: the two kept, the one being made, the one
/// received.
struct replica_snapshots {
  /// Files that an installed snapshot has taken the place of. Until the log has begun anew durably
  /// a start may need them, and until the machine has loaded the new one it may still open them.
  struct superseded {
    std::vector<raft::entry_id> files;
    persist_seq log_restart;
    index_t loaded;
  };

  /// A file that was made on demand, of a state in the database. The log needn't know it.
  struct extra_file {
    persistence::kept_snapshot snapshot;
    uint64_t bytes = 0;
    int minutes_left = 0;
    bool is_for_peer = false;
  };

  // What each ready looks at comes before `kept`.
  snapshot_schedule schedule;
  bool is_making = false;
  bool awaits_sync = false; ///< The one being made has no image, and waits for the database.
  boxed<persistence::kept_snapshot> marking; ///< Made; the log is being told,
  raft::compact marking_cuts;                ///< and forgets its entries up to here.
  std::vector<superseded> old;
  persist_seq persisted; ///< What the disk and the machine have told.
  index_t applied;

  std::vector<persistence::kept_snapshot>
    kept;                               ///< Newest first, without bytes; the log knows them.
  std::vector<raft::entry_id> unwanted; ///< Files that nobody needs: they go with the next.
  uint64_t newest_bytes = 0; ///< Content of the newest; 0: it wasn't made since the start.
  boxed<persistence::kept_snapshot> received; ///< From a peer; what it's good for, the core
                                              ///< says with its next ready.
  std::vector<caller> callers;                ///< Who asked for the one being made.
  /// Who asked while it was made: it may lack what was confirmed to them before.
  std::vector<caller> late_callers;
  std::shared_ptr<void> stop_ticket; ///< See `group_final_snapshot`.
  bool is_stop_late = false;         ///< The stop came during a snapshot, so another is due.
  int64_t withholds_until_ns = 0;    ///< For a skipped entry that isn't known to be committed.

  bool is_saved = false;      ///< The machine saves its state in the database.
  bool is_view_saved = false; ///< The database has the state of the one being made.
  bool is_view_for_peer = false;
  bool peer_waits = false;       ///< For a file.
  bool looks_at_files = false;   ///< A `group_look_at_files` is under way.
  std::vector<extra_file> extra; ///< Oldest first.
  index_t told_to_callers;       ///< The last one that they may want to read.

  [[nodiscard]] extra_file* find_extra(index_t last) {
    const auto found =
      std::ranges::find(extra, last, [](const auto& x) { return x.snapshot.at.last.index; });
    return found != extra.end() ? &*found : nullptr;
  }
  [[nodiscard]] bool is_newest_in_database() const {
    return !kept.empty() && kept.front().is_in_database;
  }
  [[nodiscard]] raft::entry_id newest() const {
    return kept.empty() ? raft::entry_id{} : kept.front().at.last;
  }
};

} // namespace caucus
