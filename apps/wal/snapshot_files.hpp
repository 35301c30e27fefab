#pragma once

#include "persistence/database/saved_states.hpp"
#include "persistence/log/log_recovery.hpp"
#include "persistence/log/log_visitor.hpp"
#include "persistence/snapshots/snapshot_name.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus::wal_tool {

/// What the snapshot files that a log refers to are like.
struct checked_snapshots {
  std::vector<persistence::log_problem> problems;
  /// By group: its log begins after entries that no snapshot has.
  std::map<std::string, std::string> lost;
  /// The groups with a state that may be sound, but can't be read now. No peer is asked for those.
  std::set<std::string> unreadable;
  /// The states in the database that are sound, and from which their logs go on.
  std::map<group_id, persistence::kept_snapshot> saved;
};

/// Reads each file that a sound group's log refers to, and its state in the database, to the end.
checked_snapshots check_snapshots(persistence::directory& dir,
                                  const persistence::saved_states& states,
                                  const persistence::wal_recovery& log);

/// The same file in another directory, durable. `malformed`: it is damaged, and nothing was copied.
result<void> copy_snapshot(persistence::directory& from, persistence::directory& into,
                           const persistence::snapshot_name& name);
/// Writes the group's state in the database as a snapshot file, and returns that.
result<persistence::kept_snapshot> copy_saved_state(const persistence::saved_states& from,
                                                    const persistence::recovered_group& log,
                                                    cluster_id cluster,
                                                    persistence::directory& into);

} // namespace caucus::wal_tool
