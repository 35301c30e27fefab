#pragma once

#include "apps/wal/snapshot_files.hpp"
#include "persistence/log/log_reader.hpp"

namespace caucus_tool {

/// The data directory of a stopped node, or a copy of it, as a start would find it. No node can
/// start on the directory while this object exists.
struct stopped_node {
  std::string path; ///< As the operator has named it.
  std::unique_ptr<caucus::persistence::directory> files;
  std::unique_ptr<caucus::persistence::saved_states> states;
  std::map<caucus::group_id, caucus::index_t> saved_ends;
  caucus::persistence::wal_identity identity;
  caucus::persistence::wal_recovery log;
  std::shared_ptr<caucus::persistence::log_reader> reader;
  caucus::wal_tool::checked_snapshots snapshots;
  /// Unlike `log.tombstones`, these include placed groups, as long as the log has their records.
  std::vector<caucus::persistence::group_tombstone> deleted_groups;

  /// Writes nothing. Fails with `not_found` if the directory has no log, and with `in_use` if a
  /// node runs on it.
  static caucus::result<stopped_node> read(const std::string& path);

  /// Null if the log has no such group.
  [[nodiscard]] const caucus::persistence::recovered_group* find(caucus::group_id group) const;
  /// The newest snapshot that can be read and that leads to the group's log, or null. It may be
  /// the state in the database.
  [[nodiscard]] const caucus::persistence::kept_snapshot*
  find_sound_snapshot(const caucus::persistence::recovered_group& group) const;
  /// Passes the group's entries behind `after`, up to `last`, to `take`, a few MiB at a time.
  [[nodiscard]] caucus::result<void> read_entries(
    caucus::group_id group, caucus::index_t after, caucus::index_t last,
    const std::function<caucus::result<void>(std::vector<caucus::raft::entry_ptr>)>& take) const;
};

} // namespace caucus_tool
