#pragma once

#include "persistence/disk/file.hpp"
#include "persistence/snapshots/snapshot_name.hpp"

#include <map>
#include <span>

namespace caucus::persistence {

/// Which snapshots a directory has, by the names of its files alone: with a hundred thousand groups
/// a start must not open as many files. Reading it writes nothing.
struct snapshot_catalog {
  std::map<group_id, std::vector<snapshot_name>> groups; ///< The newest of each first.
  std::vector<std::string> leftovers;                    ///< Temporaries, to be removed.

  static result<snapshot_catalog> read(directory& dir);

  /// Of one group, the newest first.
  [[nodiscard]] std::span<const snapshot_name> of(group_id group) const;
  /// The group's snapshots that end before the entry `end`, except for the newest `spare_files`.
  [[nodiscard]] std::vector<snapshot_name> surplus(group_id group, index_t end,
                                                   size_t spare_files) const;
};

/// Removes the files, all that can be, and syncs the directory. The first failure.
result<void> remove_snapshots(directory& dir, std::span<const snapshot_name> names);
/// Of a catalog that was read before anything here is made or received.
result<void> remove_leftovers(directory& dir, const snapshot_catalog& catalog);

} // namespace caucus::persistence
