#pragma once

#include "persistence/disk/file.hpp"
#include "persistence/log/wal_recovery.hpp"

#include <optional>

namespace caucus::persistence {

/// A log that has lost its newest segments looks whole. A snapshot file that ends beyond it is a
/// sign of that loss. But a crash can leave such a file, too, if the group has other members.
struct missing_tail {
  std::vector<std::string> snapshot_files;
  bool is_certain = false; ///< Some file is of a group whose only member is this node.

  /// For people. `path` is that of the directory.
  [[nodiscard]] std::string describe(const std::string& path) const;
  /// For an action that would delete the files, although no other member can replace them.
  [[nodiscard]] error refusal(const std::string& path) const;
};

/// Looks only at the names of the files. Empty if no snapshot ends beyond its group's log.
result<std::optional<missing_tail>> find_missing_tail(directory& dir, const wal_recovery& log,
                                                      node_id self);

/// Fails at any sign of a missing tail. For a node that is about to go on without its peers.
result<void> check_no_missing_tail(directory& dir, const wal_recovery& log, node_id self);

} // namespace caucus::persistence
