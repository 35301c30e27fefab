#pragma once

#include "base/result.hpp"

#include <map>
#include <vector>

namespace caucus {

/// A group in the backup of a whole cluster: a folder with a file for each, and an index.
struct backed_up_group {
  std::string name{};
  uint64_t id = 0;       ///< Of its file, which is named after it (`backup_info::id`).
  uint64_t replicas = 0; ///< 0: programs open the group themselves.
  bool is_closed = false;
  std::map<std::string, uint64_t> settings{};

  [[nodiscard]] std::string file() const { return std::to_string(id) + ".backup"; }
};

inline constexpr std::string_view backup_index_name = "cluster.json";

std::string write_backup_index(const std::vector<backed_up_group>& groups);
/// Sorted by name. The error names the file, the line and the cause.
result<std::vector<backed_up_group>> read_backup_index(const std::string& folder);

} // namespace caucus
