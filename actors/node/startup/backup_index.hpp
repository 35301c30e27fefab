#pragma once

#include "actors/cluster/records/issuer_record.hpp"
#include "base/result.hpp"

#include <map>
#include <set>
#include <vector>

namespace caucus {

/// A group in the backup of a whole cluster: a folder with a file for each, and an index.
struct backed_up_group {
  std::string name{};
  uint64_t id = 0;       ///< Of its file, which is named after it (`backup_info::id`).
  uint64_t replicas = 0; ///< 0: programs open the group themselves.
  bool is_closed = false;
  std::map<std::string, uint64_t> settings{};
  bool is_missing = false; ///< A partial backup has no file of it. Only for placed groups.

  [[nodiscard]] std::string file() const { return std::to_string(id) + ".backup"; }
};

struct backup_index {
  std::vector<backed_up_group> groups{};
  cluster::issuer_record users{}; ///< Empty if the cluster had recorded none.
};

inline constexpr std::string_view backup_index_name = "cluster.json";

/// Format 1, or 2 if a group is missing: older releases must not restore that as a whole cluster.
std::string write_backup_index(const backup_index& index);
/// The groups are sorted by name. The error names the file, the line and the cause.
result<backup_index> read_backup_index(const std::string& folder);

/// The names of the missing groups, and of all other shards that the kinds in the backup lack.
std::set<std::string> find_missing_groups(const std::vector<backed_up_group>& groups);

} // namespace caucus
