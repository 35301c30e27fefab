#include "actors/shards/shard_names.hpp"
#include "apps/caucus/cluster/cluster_info.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/inspect_backups.hpp"
#include "base/printable.hpp"
#include "caucus/backup.hpp"
#include "transport/http/percent.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <random>
#include <thread>

namespace caucus_tool {

namespace {

/// Small enough to fit into one request after percent-encoding.
constexpr size_t upload_part_bytes = size_t{256} << 10;

/// Returns the group's record in the catalog, or null if there is none.
json find_record(cluster_client& client, const std::string& group) {
  const auto listed = value_or_throw(
    client.get("/v1/cluster/groups?fresh=true&limit=1&prefix=" + caucus::http::to_percent(group),
               std::chrono::seconds{5}));
  for (const auto& record : array_field(listed.fields, "groups"))
    if (string_field(record, "encoded") == caucus::http::to_percent(group))
      return record;
  return nullptr;
}

/// Chooses the node to upload to: an active node that offers the group's kind and isn't full.
caucus::endpoint choose_receiver(const node_response& cluster, const std::string& group) {
  const auto kind = caucus::kind_of(group);
  std::optional<caucus::endpoint> receiver;
  for (const auto& node : array_field(cluster.fields, "nodes")) {
    const auto& kinds = array_field(node, "kinds");
    if (string_field(node, "state") != "active" || !bool_field(node, "is_connected")
        || bool_field(node, "is_full")
        || std::find(kinds.begin(), kinds.end(), kind) == kinds.end())
      continue;
    if (int_field(node, "node") == int_field(cluster.fields, "node"))
      return cluster.from;
    receiver = value_or_throw(caucus::parse_endpoint(string_field(node, "address")));
  }
  if (!receiver || kind == group)
    throw failure{1, "no node offers the kind of the group '" + caucus::printable(group)
                       + "'. A group that programs open themselves can only be restored into a new "
                         "cluster"};
  return *receiver;
}

/// Whether the group exists and must not be replaced.
bool is_in_use(const json& record) {
  const auto state = string_field(record, "state");
  return state != "deleting" && state != "lost" && bool_field(record, "has_begun");
}

std::string describe_conflict(const std::string& file, const std::string& group) {
  return caucus::printable(file) + ": the cluster has the group '" + caucus::printable(group) + "'";
}

/// Throws `failure` if any of the files can't be restored.
void check_restorable(cluster_client& client, const std::vector<std::string>& files,
                      const std::vector<caucus::backup_info>& backups) {
  const auto cluster = require_cluster_info(client);
  std::string conflicts;
  for (size_t i = 0; i < backups.size(); ++i) {
    const auto& group = backups[i].group_name;
    choose_receiver(cluster, group); // Throws if no node can take the group.
    if (is_in_use(find_record(client, group)))
      conflicts += "  " + describe_conflict(files[i], group) + '\n';
  }
  if (!conflicts.empty())
    throw failure{1, "nothing was restored:\n" + conflicts
                       + "Leave these files out. To return to a backup, delete its group first, "
                         "which loses the newer writes"};
}

/// Describes what the restore would do.
std::string describe_effect(const json& record, const caucus::backup_info& backup) {
  const auto group = "group '" + caucus::printable(backup.group_name) + "'";
  const auto state = string_field(record, "state");
  const auto source = "the backup, which ends at entry " + std::to_string(backup.index.value());
  if (record.is_null() || state == "deleting")
    return "The " + group + " begins with " + source + ".";
  return "The " + group + " is replaced by " + source
         + ". What it acknowledged later is lost, also if a replica still has it (see 'caucus "
           "recover --group').";
}

void upload(cluster_client& client, const caucus::endpoint& receiver, const std::string& path,
            const std::string& file) {
  std::ifstream input{file, std::ios::binary};
  std::string part(upload_part_bytes, '\0');
  for (uint64_t offset = 0; input; offset += static_cast<uint64_t>(input.gcount())) {
    input.read(part.data(), static_cast<std::streamsize>(part.size()));
    const auto bytes = std::string_view{part}.substr(0, static_cast<size_t>(input.gcount()));
    const auto sent = client.post_to(receiver, path + "&offset=" + std::to_string(offset),
                                     {{"bytes", caucus::http::to_percent(bytes)}});
    if (!sent)
      throw failure{1, "nothing was restored: " + sent.reason().what};
  }
}

void restore_group(const cluster_options& options, cluster_client& client, const std::string& file,
                   const caucus::backup_info& backup) {
  using namespace std::chrono;
  const auto& group = backup.group_name;
  const auto receiver = choose_receiver(require_cluster_info(client), group);
  const auto old_record = find_record(client, group);
  if (is_in_use(old_record)) // The group has come into use since `check_restorable`.
    throw failure{1, describe_conflict(file, group)};
  std::cout << describe_effect(old_record, backup) << std::endl;
  if (!options.is_confirmed)
    return;
  const auto path = "/v1/groups/" + caucus::http::to_percent(group);
  const auto query = "?upload=" + std::to_string(std::random_device{}() + uint64_t{1});
  upload(client, receiver, path + "/upload" + query, file);
  json body{{"replicas", options.replicas != 0
                           ? options.replicas
                           : static_cast<uint64_t>(int_field(old_record, "replicas"))}};
  if (old_record.contains("settings"))
    body["settings"] = old_record["settings"];
  value_or_throw(client.post_to(receiver, path + "/restore" + query, body));
  const auto deadline = steady_clock::now() + milliseconds{options.timeout_ms};
  while (!bool_field(find_record(client, group), "has_begun")) {
    if (steady_clock::now() > deadline)
      throw failure{3, "the group isn't restored yet; see 'caucus why'"};
    std::this_thread::sleep_for(100ms);
  }
  std::cout << "restored " << caucus::printable(group) << '\n';
}

} // namespace

int run_group_restore(const cluster_options& options) {
  for (const auto& file : options.files)
    if (std::error_code ignored; std::filesystem::is_directory(file, ignored))
      throw failure{2, "a cluster that runs takes single groups: name their files in " + file
                         + ". 'caucus init --restore' begins a new cluster with the whole folder"};
  const auto backups = inspect_backups(options.files);
  auto client = options.make_client();
  check_restorable(client, options.files, backups);
  for (size_t i = 0; i < backups.size(); ++i)
    restore_group(options, client, options.files[i], backups[i]);
  if (!options.is_confirmed)
    std::cout << "Nothing was changed. To do it, add --yes.\n";
  return 0;
}

} // namespace caucus_tool
