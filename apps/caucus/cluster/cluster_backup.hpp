#pragma once

#include "apps/caucus/nodes/cluster_client.hpp"
#include "caucus/backup.hpp"

#include <set>

namespace caucus_tool {

using stream_opener = std::function<caucus::result<std::unique_ptr<blocking_request>>()>;
/// Appended to a group's path to request its backup. The parameter tells the node that this tool
/// knows about messages between actors.
inline constexpr auto backup_path_suffix = "/backup?with-messages=true";
/// Streams a group's backup from a node into `file`. Calls `open` only after the file has been
/// created, and `between_parts` before each read. Fails if the node sends nothing for
/// `idle_timeout`.
caucus::result<caucus::backup_info> fetch_backup(const stream_opener& open, const std::string& file,
                                                 bool may_replace,
                                                 std::chrono::milliseconds idle_timeout,
                                                 const std::function<void()>& between_parts = {});

struct cluster_backup_summary {
  size_t groups = 0;
  std::map<caucus::node_id, caucus::endpoint> members{}; ///< The members of all groups together.
  std::set<std::string> missing{}; ///< The groups and shards that the backup lacks.
};
/// Verifies every file of a cluster's backup against its index. Throws `failure`.
cluster_backup_summary check_cluster_backup(const std::string& folder);

} // namespace caucus_tool
