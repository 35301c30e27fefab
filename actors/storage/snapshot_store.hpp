#pragma once

#include "actors/interfaces/snapshot_plan.hpp"
#include "actors/storage/spilling_sink.hpp"
#include "persistence/disk/file.hpp"
#include "persistence/log/log_reader.hpp"
#include "persistence/records/kept_snapshot.hpp"
#include "persistence/snapshots/snapshot_reader.hpp"

#include <memory>
#include <optional>
#include <utility>

namespace caucus {

/// A node's snapshots where they lie: large ones as files in its directory, small ones in its log.
/// Its functions block on the disk. Any thread, if that may use the directory.
class snapshot_store {
public:
  snapshot_store(persistence::directory& dir, std::shared_ptr<persistence::log_reader> log,
                 cluster_id cluster) noexcept
    : directory_{dir}, log_{std::move(log)}, cluster_{cluster} {}

  /// Durable as a file when it returns; a small one has its bytes, which are for the log to keep.
  /// After a failure nothing is left of it (E-06). For `keep_pace` see `spilling_sink`.
  result<made_snapshot> make(const snapshot_plan& plan, persistence::snapshot_uid uid,
                             spilling_sink::pacer keep_pace = {}) const;

  using progress_listener = std::function<void(uint64_t bytes, uint64_t of)>;
  /// The machine's bytes. `malformed` or `wal_corrupt` if what the disk has is damaged; `not_found`
  /// if a newer one took its place.
  result<std::unique_ptr<snapshot_source>>
  open(group_id group, const persistence::kept_snapshot& from, progress_listener tell = {}) const;

  /// Fails with `no_space` at once if a large snapshot's records won't fit into the database.
  result<void> check_room_for_copy(group_id group, const persistence::kept_snapshot& of) const;

  /// A whole snapshot file, for a peer: a small one's is made in memory, under `uid`.
  result<persistence::snapshot_reader> open_file(const snapshot_group& group,
                                                 const persistence::kept_snapshot& from,
                                                 persistence::snapshot_uid uid) const;

  /// The newest of `known` that is sound to its end; those before it are damaged.
  struct sound_snapshot {
    std::optional<persistence::kept_snapshot> newest;
    uint64_t bytes = 0; ///< Of its content.
    std::vector<error> damaged;
  };
  [[nodiscard]] static sound_snapshot
  find_sound(persistence::directory& dir, group_id group,
             const std::vector<persistence::kept_snapshot>& known);

  /// What the log has of a group behind this entry, about.
  [[nodiscard]] uint64_t log_bytes(group_id group, index_t after) const {
    return log_->index().bytes_behind(group, after);
  }

  [[nodiscard]] persistence::directory& directory() const noexcept { return directory_; }
  [[nodiscard]] persistence::log_reader& log() const noexcept { return *log_; }
  [[nodiscard]] cluster_id cluster() const noexcept { return cluster_; }

  [[nodiscard]] persistence::snapshot_header header_of(const snapshot_group& group,
                                                       const raft::snapshot_boundary& at,
                                                       int64_t wall_ns,
                                                       persistence::snapshot_uid uid) const;

private:
  persistence::directory& directory_;
  std::shared_ptr<persistence::log_reader> log_;
  cluster_id cluster_;
};

} // namespace caucus
