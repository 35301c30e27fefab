#pragma once

#include "apps/caucus/nodes/node_connection.hpp"
#include "caucus/backup.hpp"

namespace caucus_tool {

using stream_opener = std::function<caucus::result<std::unique_ptr<node_connection>>()>;
/// Behind a group's path. The parameter says that this program knows of messages between actors.
inline constexpr auto backup_page = "/backup?with-messages=true";
/// Writes a group's backup as a node sends it. Nobody is asked if the file can't be written.
caucus::result<caucus::backup_info> fetch_backup(const stream_opener& open, const std::string& file,
                                                 bool may_replace,
                                                 std::chrono::milliseconds silence,
                                                 const std::function<void()>& between_parts = {});

struct checked_folder {
  size_t groups = 0;
  std::map<caucus::node_id, caucus::endpoint> members{}; ///< Of any of them.
  /// By kind of named actors: how many shards the folder has, and how many the kind has.
  std::map<std::string, std::pair<uint32_t, uint32_t>> shards{};
};
/// Reads all files of a cluster's backup. Throws `failure`.
checked_folder check_cluster_backup(const std::string& folder);

} // namespace caucus_tool
