#include "persistence/log/missing_tail.hpp"

#include "base/generation.hpp"
#include "persistence/snapshots/snapshot_catalog.hpp"

#include <algorithm>

namespace caucus::persistence {

std::string newer_snapshot::describe(const std::string& path) const {
  return "the log in " + path + " may have lost its newest part: group '" + group
         + "' has the newer snapshot " + file;
}

error newer_snapshot::refusal(const std::string& path) const {
  return {errc::wal_corrupt,
          describe(path)
            + " ('caucus log verify' lists all); put the missing log files back, or else see "
              "docs/how-to/repair-a-group.md#a-snapshot-is-newer-than-the-log"};
}

result<std::vector<newer_snapshot>> find_newer_snapshots(directory& dir, const wal_recovery& log,
                                                         node_id self) {
  const auto files = snapshot_catalog::read(dir);
  if (!files)
    return files.reason();
  std::vector<newer_snapshot> found;
  for (const auto& group : log.groups) {
    // An empty group may have been waiting for a restore. A damaged catalog begins again by itself,
    // and leaves its old files behind.
    if (group.damaged || !group.last || is_catalog(group.descriptor.generation))
      continue;
    const auto& members = group.latest_members();
    for (const auto& name : files->of(group.descriptor.group))
      if (name.last.index > group.last && find(group.snapshots, name.last) == nullptr)
        found.push_back({file_name(name), group.descriptor.name,
                         "newer-" + std::to_string(name.group.value()) + ".backup",
                         !members.is_joint() && members.voters == std::set{self}});
  }
  std::reverse(found.begin(), found.end());
  return found;
}

result<void> check_no_missing_tail(directory& dir, const wal_recovery& log, node_id self) {
  const auto found = find_newer_snapshots(dir, log, self);
  if (!found)
    return found.reason();
  return found->empty() ? result<void>{} : found->back().refusal(dir.path());
}

} // namespace caucus::persistence
