#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/printable.hpp"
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

/// Percent-encoded, it still fits into a request.
constexpr size_t upload_part_bytes = size_t{256} << 10;

/// The catalog's record; null if there is none.
json find_record(cluster_client& nodes, const std::string& group) {
  const auto listed = or_fail(
    nodes.get("/v1/cluster/groups?fresh=true&limit=1&prefix=" + caucus::http::to_percent(group),
              std::chrono::seconds{5}));
  for (const auto& x : list_of(listed.fields, "groups"))
    if (text_of(x, "encoded") == caucus::http::to_percent(group))
      return x;
  return nullptr;
}

/// A node that can run the group, and has room.
caucus::endpoint choose_receiver(cluster_client& nodes, const std::string& group) {
  const auto kind = group.substr(0, group.find('/'));
  const auto cluster = or_fail(nodes.get("/v1/cluster"));
  std::optional<caucus::endpoint> chosen;
  for (const auto& x : list_of(cluster.fields, "nodes")) {
    const auto& kinds = list_of(x, "kinds");
    if (text_of(x, "state") != "active" || !truth_of(x, "is_connected") || truth_of(x, "is_full")
        || std::find(kinds.begin(), kinds.end(), kind) == kinds.end())
      continue;
    if (number_of(x, "node") == number_of(cluster.fields, "node"))
      return cluster.from;
    chosen = or_fail(caucus::parse_endpoint(text_of(x, "address")));
  }
  if (!chosen || kind == group)
    throw failure{1, "no node offers the kind of the group '" + printable(group)
                       + "'. A group that programs open themselves can only be restored into a new "
                         "cluster"};
  return *chosen;
}

/// Throws if the group may not be replaced.
std::string describe_effect(const json& record, const caucus::backup_info& backup) {
  const auto group = "group '" + printable(backup.group_name) + "'";
  const auto state = text_of(record, "state");
  const auto source = "the backup, which ends at entry " + std::to_string(backup.index.value());
  if (record.is_null() || state == "deleting")
    return "The " + group + " begins with " + source + ".";
  if (state != "lost" && truth_of(record, "has_begun"))
    throw failure{1, "the cluster has the " + group + ", and it isn't lost: delete it first"};
  return "The " + group + " is replaced by " + source
         + ". What it acknowledged later is lost, also if a replica still has it (see 'caucus "
           "recover --group').";
}

void upload(cluster_client& nodes, const caucus::endpoint& receiver, const std::string& path,
            const std::string& file) {
  std::ifstream from{file, std::ios::binary};
  std::string part(upload_part_bytes, '\0');
  for (uint64_t offset = 0; from; offset += static_cast<uint64_t>(from.gcount())) {
    from.read(part.data(), static_cast<std::streamsize>(part.size()));
    const auto bytes = std::string_view{part}.substr(0, static_cast<size_t>(from.gcount()));
    const auto sent = nodes.post_to(receiver, path + "&offset=" + std::to_string(offset),
                                    {{"bytes", caucus::http::to_percent(bytes)}});
    if (!sent)
      throw failure{1, "nothing was restored: " + sent.reason().what};
  }
}

void restore_group(const cluster_line& x, cluster_client& nodes, const std::string& file) {
  using namespace std::chrono;
  const auto backup = or_fail(caucus::inspect_backup(file));
  const auto& group = backup.group_name;
  const auto receiver = choose_receiver(nodes, group);
  const auto before = find_record(nodes, group);
  std::cout << describe_effect(before, backup) << std::endl;
  if (!x.is_confirmed)
    return;
  const auto path = "/v1/groups/" + caucus::http::to_percent(group);
  const auto query = "?upload=" + std::to_string(std::random_device{}() + uint64_t{1});
  upload(nodes, receiver, path + "/upload" + query, file);
  json like_before{{"replicas", x.replicas != 0
                                  ? x.replicas
                                  : static_cast<uint64_t>(number_of(before, "replicas"))}};
  if (before.contains("settings"))
    like_before["settings"] = before["settings"];
  or_fail(nodes.post_to(receiver, path + "/restore" + query, like_before));
  const auto deadline = steady_clock::now() + milliseconds{x.timeout_ms};
  while (!truth_of(find_record(nodes, group), "has_begun")) {
    if (steady_clock::now() > deadline)
      throw failure{3, "the group isn't restored yet; see 'caucus why'"};
    std::this_thread::sleep_for(100ms);
  }
  std::cout << "restored " << printable(group) << '\n';
}

} // namespace

int run_group_restore(const cluster_line& x) {
  for (const auto& file : x.files)
    if (std::error_code ignored; std::filesystem::is_directory(file, ignored))
      throw failure{2, "a cluster that runs takes single groups: name their files in " + file
                         + ". 'caucus init --restore' begins a new cluster with the whole folder"};
  auto nodes = x.open();
  for (const auto& file : x.files)
    restore_group(x, nodes, file);
  if (!x.is_confirmed)
    std::cout << "Nothing was changed. To do it, add --yes.\n";
  return 0;
}

} // namespace caucus_tool
