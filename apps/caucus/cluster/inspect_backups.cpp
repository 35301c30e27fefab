#include "apps/caucus/cluster/inspect_backups.hpp"

#include "actors/node/startup/backup_index.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/wal/opened_log.hpp"
#include "base/printable.hpp"

#include <filesystem>
#include <map>

namespace caucus_tool {

std::string name_or_id(const caucus::backup_info& backup) {
  return backup.group_name.empty() ? caucus::wal_tool::to_hex(backup.group.value())
                                   : backup.group_name;
}

std::vector<caucus::backup_info> inspect_backups(const std::vector<std::string>& files) {
  std::vector<caucus::backup_info> backups;
  std::map<std::string, std::string> sources;
  for (const auto& file : files) {
    if (std::filesystem::path{file}.filename() == caucus::backup_index_name)
      throw failure{2, "name the folder of " + file};
    const auto backup = caucus::inspect_backup(file);
    if (!backup)
      throw failure{1, backup.reason().what};
    const auto source = file + " (entry " + std::to_string(backup->index.value()) + ")";
    const auto group = name_or_id(*backup);
    if (const auto [other, is_first] = sources.emplace(group, source); !is_first)
      throw failure{2, "nothing was restored: " + other->second + " and " + source
                         + " are both of the group '" + caucus::printable(group)
                         + "'; name only one of them"};
    backups.push_back(*backup);
  }
  return backups;
}

} // namespace caucus_tool
