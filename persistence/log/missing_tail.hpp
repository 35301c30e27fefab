#pragma once

#include "persistence/disk/file.hpp"
#include "persistence/log/wal_recovery.hpp"

#include <map>

namespace caucus::persistence {

/// A log that has lost its newest segments looks whole. A snapshot file that ends beyond it is a
/// sign of that loss, but no proof: a crash during a transfer or a restore can leave one, too.
struct newer_snapshot {
  std::string file; ///< Empty if it is the group's state in the database.
  std::string group;
  std::string backup_file;    ///< Its name once it is set aside; the same for all of a group.
  bool is_only_voter = false; ///< No leader could send this node the state again.

  group_id id;

  /// The text of a warning. `path` is that of the directory.
  [[nodiscard]] std::string describe(const std::string& path) const;
  /// The error of an action that would go on from the shorter log.
  [[nodiscard]] error refusal(const std::string& path) const;
};

/// The last entry of each state in the database.
using saved_ends = std::map<group_id, index_t>;

/// Includes those that a start has set aside, until the log has caught up. Each group's oldest
/// comes first.
result<std::vector<newer_snapshot>> find_newer_snapshots(directory& dir, const wal_recovery& log,
                                                         node_id self, const saved_ends& saved);

/// Fails if there is any newer snapshot. For a node that is about to go on without its peers.
result<void> check_no_missing_tail(directory& dir, const wal_recovery& log, node_id self,
                                   const saved_ends& saved);

} // namespace caucus::persistence
