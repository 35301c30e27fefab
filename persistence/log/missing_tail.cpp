#include "persistence/log/missing_tail.hpp"

#include "base/generation.hpp"
#include "persistence/snapshots/snapshot_catalog.hpp"
#include "persistence/snapshots/snapshot_reader.hpp"

#include <algorithm>
#include <format>

namespace caucus::persistence {

namespace {

/// The id has 16 digits, as in the names of snapshots.
std::string set_aside_name(group_id group) {
  return std::format("newer-{:016x}.backup", group.value());
}

/// The last entry in a snapshot that was set aside. A damaged one counts as newer than the log.
result<index_t> read_backup_end(directory& dir, const std::string& name, index_t log_end) {
  auto content = dir.open(name);
  if (!content)
    return content.reason();
  const auto backup = snapshot_reader::open(*std::move(content), dir.path() + "/" + name);
  if (!backup && backup.reason().code != errc::malformed)
    return backup.reason();
  return backup ? backup->header().at.last.index : log_end + 1;
}

} // namespace

std::string newer_snapshot::describe(const std::string& path) const {
  return "the log in " + path + " may have lost its newest part: group '" + group
         + (file.empty() ? "' has a newer state in the database"
                         : "' has the newer snapshot " + file);
}

error newer_snapshot::refusal(const std::string& path) const {
  return {errc::wal_corrupt,
          describe(path)
            + " ('caucus log verify' lists all); put the missing log files back, or else see "
              "docs/how-to/repair-a-group.md#a-snapshot-is-newer-than-the-log"};
}

result<std::vector<newer_snapshot>> find_newer_snapshots(directory& dir, const wal_recovery& log,
                                                         node_id self, const saved_ends& saved) {
  const auto files = snapshot_catalog::read(dir);
  if (!files)
    return files.reason();
  auto names = dir.list();
  if (!names)
    return names.reason();
  std::sort(names->begin(), names->end());
  std::vector<newer_snapshot> found;
  for (const auto& group : log.groups) {
    // An empty group may have been waiting for a restore. A damaged catalog begins again by itself,
    // and leaves its old files behind.
    if (group.damaged || !group.last || is_catalog(group.descriptor.generation))
      continue;
    const auto& members = group.latest_members();
    const bool is_only_voter = !members.is_joint() && members.voters == std::set{self};
    const auto backup = set_aside_name(group.descriptor.group);
    const auto backup_end = std::binary_search(names->begin(), names->end(), backup)
                              ? read_backup_end(dir, backup, group.last)
                              : index_t{};
    if (!backup_end)
      return backup_end.reason();
    const auto id = group.descriptor.group;
    const auto add = [&](std::string file) {
      found.push_back({std::move(file), group.descriptor.name, backup, is_only_voter, id});
    };
    const auto known_end = std::max(group.last, *backup_end);
    const auto own_files = files->of(id);
    if (saved.contains(id) && saved.at(id) > known_end
        && (own_files.empty() || saved.at(id) > own_files.front().last.index))
      add("");
    for (const auto& name : own_files)
      if (name.last.index > known_end && find(group.snapshots, name.last) == nullptr)
        add(file_name(name));
    if (*backup_end > group.last)
      add(backup);
  }
  std::reverse(found.begin(), found.end());
  return found;
}

result<void> check_no_missing_tail(directory& dir, const wal_recovery& log, node_id self,
                                   const saved_ends& saved) {
  const auto found = find_newer_snapshots(dir, log, self, saved);
  if (!found)
    return found.reason();
  return found->empty() ? result<void>{} : found->back().refusal(dir.path());
}

} // namespace caucus::persistence
