#pragma once

#include "caucus/backup.hpp"

#include <vector>

namespace caucus_tool {

/// The name of the backup's group, or its id if the backup is too old to have the name.
std::string name_or_id(const caucus::backup_info& backup);

/// Reads the backups of single groups. Throws `failure` if a file is damaged, or if two are of one
/// group.
std::vector<caucus::backup_info> inspect_backups(const std::vector<std::string>& files);

} // namespace caucus_tool
