#include "apps/caucus/cluster/cluster_backup.hpp"

#include "actors/messages/shard_names.hpp"
#include "actors/node/startup/backup_index.hpp"
#include "apps/caucus/actors/message_holds.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/printable.hpp"
#include "persistence/disk/file.hpp"

#include <filesystem>
#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

using caucus::backed_up_group;
using caucus::backup_info;
using caucus::errc;
using caucus::result;

constexpr auto unfinished_name = "unfinished";

void or_no_backup(const result<void>& done) {
  if (!done)
    throw failure{1, "no backup: " + done.reason().what};
}

/// The nodes that have the group, as far as the catalog's lists say.
std::vector<caucus::endpoint> holders_of(const json& group, const json& cluster) {
  std::vector<caucus::endpoint> found;
  const auto& ids = list_of(group, "nodes");
  for (const auto& node : list_of(cluster, "nodes"))
    if (const auto address = caucus::parse_endpoint(text_of(node, "address"));
        address && truth_of(node, "is_connected")
        && std::find(ids.begin(), ids.end(), node.value("node", json{})) != ids.end())
      found.push_back(*address);
  return found;
}

/// Nothing if the group was deleted meanwhile.
std::optional<backup_info> fetch_group(const cluster_line& x, cluster_client& nodes,
                                       const json& group, std::vector<caucus::endpoint> holders,
                                       message_holds& holds) {
  using namespace std::chrono;
  const auto path = "/v1/groups/" + text_of(group, "encoded");
  const auto until = steady_clock::now() + std::min<milliseconds>(milliseconds{x.timeout_ms}, 20s);
  const auto attempt = [&] {
    return fetch_backup(
      [&] { return nodes.open_stream(path + backup_page, std::exchange(holders, {})); },
      x.files.front() + "/" + unfinished_name, true, milliseconds{x.timeout_ms},
      [&] { holds.renew_if_due(); });
  };
  bool is_held = false;
  auto written = attempt();
  while (!written && !truth_of(group, "lacks_majority")
         && steady_clock::now() < until) { // It is closed, has moved, or elects a leader.
    if (truth_of(group, "is_placed")) {
      const auto held = nodes.post(path + "/hold", json::object());
      if (!held && held.reason().code == errc::no_such_group)
        return std::nullopt;
      is_held = true;
    }
    std::this_thread::sleep_for(100ms);
    holds.renew_if_due();
    written = attempt();
  }
  if (is_held) // If this fails, the group only stays in memory.
    static_cast<void>(nodes.post(path + "/release", json::object()));
  if (!written)
    throw failure{1, "the backup is incomplete: group '" + printable(text_of(group, "group"))
                       + "': " + written.reason().what + "; it must run on a majority of the nodes "
                       + list_of(group, "nodes").dump() + ", or be deleted"};
  return *written;
}

/// Last, so that a folder with an index is complete.
void write_index(caucus::persistence::directory& folder,
                 const std::vector<backed_up_group>& groups) {
  const auto text = caucus::write_backup_index(groups);
  or_no_backup(folder.sync());
  const auto file = or_fail(folder.create(unfinished_name));
  or_no_backup(file->write_at(0, std::as_bytes(std::span{text})));
  or_no_backup(file->sync());
  or_no_backup(folder.rename(unfinished_name, caucus::backup_index_name));
  or_no_backup(folder.sync());
}

} // namespace

result<backup_info> fetch_backup(const stream_opener& open, const std::string& file,
                                 bool may_replace, std::chrono::milliseconds silence,
                                 const std::function<void()>& between_parts) {
  std::unique_ptr<node_connection> connection;
  return caucus::write_backup(file, may_replace, [&](uint64_t) -> result<caucus::shared_bytes> {
    if (!connection) {
      auto opened = open();
      if (!opened)
        return std::move(opened).reason();
      connection = *std::move(opened);
    }
    if (between_parts)
      between_parts();
    auto part = connection->read_some(std::chrono::steady_clock::now() + silence);
    if (!part)
      return caucus::error{part.reason().code, "the node was lost: " + part.reason().what};
    return caucus::shared_bytes::copy_of(*part);
  });
}

int run_cluster_backup(const cluster_line& x) {
  const auto& path = x.files.front();
  if (std::error_code ignored;
      std::filesystem::exists(path, ignored) && !std::filesystem::is_empty(path, ignored))
    throw failure{1, "no backup: " + path + " isn't empty; name a new folder"};
  auto nodes = x.open();
  const auto cluster = or_fail(nodes.get("/v1/cluster?fresh=true"));
  const auto folder = or_fail(caucus::persistence::open_posix_directory(path));
  or_no_backup(folder->remove("lock")); // The folder itself stays locked.
  std::vector<backed_up_group> groups;
  uint64_t bytes = 0;
  message_holds holds{x, nodes};
  auto listed = holds.hold_all();
  // Closed groups have no holds, so they are copied while all others still have theirs.
  const auto first_open = std::stable_partition(listed.begin(), listed.end(), [](const json& one) {
    return text_of(one, "state") == "closed";
  });
  for (auto next = listed.begin(); next != listed.end(); ++next) {
    if (next == first_open)
      holds.check_closed(listed);
    const auto& group = *next;
    const auto state = text_of(group, "state");
    if (state == "lost")
      std::cerr << "caucus: left out, because it is lost: " << printable(text_of(group, "group"))
                << '\n';
    if (state == "lost" || state == "deleting")
      continue;
    const auto written = fetch_group(x, nodes, group, holders_of(group, cluster.fields), holds);
    if (!written)
      continue;
    holds.release(group);
    backed_up_group kept{
      written->group_name, written->id,
      truth_of(group, "is_placed") ? static_cast<uint64_t>(number_of(group, "replicas")) : 0,
      state == "closed"};
    kept.settings = group.value("settings", kept.settings);
    or_no_backup(folder->rename(unfinished_name, kept.file()));
    groups.push_back(std::move(kept));
    bytes += written->file_bytes;
    if (groups.size() % 1000 == 0)
      std::cerr << groups.size() << " of " << listed.size() << " groups\n";
  }
  holds.check_unneeded();
  std::ranges::sort(groups, {}, &backed_up_group::name);
  write_index(*folder, groups);
  std::cout << "groups: " << groups.size() << ", bytes: " << bytes
            << ", folder: " << printable(path) << '\n';
  return 0;
}

checked_folder check_cluster_backup(const std::string& folder) {
  checked_folder found;
  for (const auto& group : or_fail(caucus::read_backup_index(folder))) {
    auto file = or_fail(caucus::inspect_backup(folder + "/" + group.file()));
    if (file.id != group.id || file.group_name != group.name)
      throw failure{1, folder + "/" + group.file() + " is another backup than the index says"};
    ++found.groups;
    if (const auto shard = caucus::parse_shard_name(group.name)) {
      auto& [present, all] = found.shards[group.name.substr(0, group.name.find('/'))];
      ++present;
      all = shard->count;
    }
    found.members.merge(file.members);
  }
  return found;
}

} // namespace caucus_tool
