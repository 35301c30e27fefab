#include "persistence/log/missing_tail.hpp"

#include "persistence/snapshots/snapshot_catalog.hpp"

namespace caucus::persistence {

std::string missing_tail::describe(const std::string& path) const {
  const auto others = snapshot_files.size() - 1;
  return "the log in " + path + (is_certain ? " has" : " may have")
         + " lost its newest part: it ends before the snapshot " + snapshot_files.front()
         + (others == 0 ? "" : " and " + std::to_string(others) + " more");
}

error missing_tail::refusal(const std::string& path) const {
  return {errc::wal_corrupt,
          describe(path)
            + "; put the missing log files back, or move such snapshots to another directory and "
              "keep them: see docs/how-to/repair-a-group.md"};
}

result<std::optional<missing_tail>> find_missing_tail(directory& dir, const wal_recovery& log,
                                                      node_id self) {
  const auto catalog = snapshot_catalog::read(dir);
  if (!catalog)
    return catalog.reason();
  missing_tail found;
  for (const auto& group : log.groups) {
    if (group.damaged || !group.last) // An empty group may have been waiting for a restore.
      continue;
    for (const auto& name : catalog->of(group.descriptor.group)) {
      if (name.last.index <= group.last || find(group.snapshots, name.last) != nullptr)
        continue;
      found.snapshot_files.push_back(file_name(name));
      found.is_certain |= group.latest_members().members() == std::vector{self};
    }
  }
  return found.snapshot_files.empty() ? std::nullopt : std::optional{std::move(found)};
}

result<void> check_no_missing_tail(directory& dir, const wal_recovery& log, node_id self) {
  const auto found = find_missing_tail(dir, log, self);
  if (!found)
    return found.reason();
  return *found ? (*found)->refusal(dir.path()) : result<void>{};
}

} // namespace caucus::persistence
