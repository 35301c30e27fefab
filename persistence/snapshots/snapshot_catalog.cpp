#include "persistence/snapshots/snapshot_catalog.hpp"

#include <algorithm>

namespace caucus::persistence {

namespace {

result<void> remove_files(directory& dir, std::span<const std::string> names) {
  if (names.empty())
    return {};
  result<void> outcome;
  for (const auto& name : names)
    if (auto done = dir.remove(name); !done && outcome && done.reason().code != errc::not_found)
      outcome = std::move(done);
  if (auto done = dir.sync(); !done && outcome)
    outcome = std::move(done);
  return outcome;
}

} // namespace

result<snapshot_catalog> snapshot_catalog::read(directory& dir) {
  auto names = dir.list();
  if (!names)
    return std::move(names).reason();
  snapshot_catalog found;
  for (const auto& file : *names) {
    if (const auto name = parse_snapshot_name(file))
      found.groups[name->group].push_back(*name);
    else if (is_unfinished_snapshot_name(file))
      found.leftovers.push_back(file);
  }
  for (auto& [group, snapshots] : found.groups)
    std::sort(snapshots.begin(), snapshots.end(), std::greater<>{});
  return found;
}

std::span<const snapshot_name> snapshot_catalog::of(group_id group) const {
  const auto found = groups.find(group);
  if (found == groups.end())
    return {};
  return found->second;
}

std::vector<snapshot_name> snapshot_catalog::surplus(group_id group, index_t end,
                                                     size_t spare_files) const {
  std::vector<snapshot_name> found;
  size_t older = 0;
  for (const auto& name : of(group))
    if (name.last.index < end && ++older > spare_files)
      found.push_back(name);
  return found;
}

result<void> remove_snapshots(directory& dir, std::span<const snapshot_name> names) {
  std::vector<std::string> files;
  files.reserve(names.size());
  for (const auto& name : names)
    files.push_back(file_name(name));
  return remove_files(dir, files);
}

result<void> remove_leftovers(directory& dir, const snapshot_catalog& catalog) {
  return remove_files(dir, catalog.leftovers);
}

} // namespace caucus::persistence
