#pragma once

#include "persistence/records/group_descriptor.hpp"
#include "persistence/records/kept_snapshot.hpp"
#include "persistence/snapshots/snapshot_reader.hpp"
#include "raft/persist_batch.hpp"

namespace caucus {

/// Tells one backup from all others: the same for all copies of a file, never from its name.
uint64_t backup_identity(const persistence::snapshot_reader& from);

/// A backup's file, checked to its end; its content begins again.
result<persistence::snapshot_reader> open_sound_backup(const std::string& path);
result<persistence::snapshot_reader> check_backup(result<persistence::snapshot_reader> opened);

/// A backup as a replica's first snapshot, and the batch that tells the log of it.
struct copied_backup {
  persistence::kept_snapshot snapshot;
  raft::persist_batch batch;
};
/// The snapshot has `members` in place of the backup's, and a stamp of at least `stamp_min_ns`. A
/// large one becomes a file in `dir`.
result<copied_backup> copy_backup(persistence::directory& dir, persistence::snapshot_reader& backup,
                                  cluster_id cluster, const persistence::group_descriptor& replica,
                                  const membership::configuration& members,
                                  int64_t stamp_min_ns = 0);

/// A backup on its way into a running cluster is a file of the data directory. A start removes it.
inline constexpr std::string_view upload_prefix = "upload-";
inline std::string upload_name(uint64_t upload) {
  return std::string{upload_prefix} + std::to_string(upload) + ".tmp";
}

} // namespace caucus
