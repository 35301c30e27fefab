#include "apps/caucus/cluster/cluster_health.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "base/printable.hpp"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

int64_t count_active_nodes(const json& cluster) {
  const auto& listed_nodes = array_field(cluster, "nodes");
  return std::count_if(listed_nodes.begin(), listed_nodes.end(), [](const json& node) {
    return string_field(node, "state") == "active" && bool_field(node, "is_connected");
  });
}

void report_missing_groups(cluster_client& client, const caucus::endpoint& node) {
  const auto health = cluster_health::fetch(client, node);
  if (!health)
    std::cerr << "caucus: the backup may lack groups (see caucus status): "
              << caucus::printable(health.reason().what) << '\n';
  if (!health || health->count("lost") == 0)
    return;
  std::cerr << "caucus: the backup lacks " << format_group_count(health->count("lost"))
            << ", which the cluster reports as lost (see caucus status):\n";
  auto unnamed = health->count("lost");
  for (const auto& group : array_field(health->fields, "groups"))
    if (string_field(group, "health") == "lost") {
      std::cerr << "  " << caucus::printable(string_field(group, "group")) << '\n';
      --unnamed;
    }
  if (unnamed > 0)
    std::cerr << "  and " << unnamed << " more (see caucus groups --trouble)\n";
}

} // namespace

int run_init(const cluster_options& options) {
  using namespace std::chrono;
  auto body = json::object();
  std::string paths;
  for (const auto& file : options.files)
    paths += (paths.empty() ? "" : ",") + std::filesystem::absolute(file).string();
  if (!paths.empty())
    body["restore"] = paths;
  if (!options.despite_cluster.empty())
    body["despite_cluster"] = options.despite_cluster;
  auto client = options.make_client();
  const auto deadline = steady_clock::now() + milliseconds{options.timeout_ms};
  const auto accepted = value_or_throw(client.post_without_probe("/v1/init", body)).fields;
  const auto founders = int_field(accepted, "nodes");
  std::error_code ignored;
  // A lone node has no catalog, which would list it, unless its program or a backup brings one.
  const bool awaits_catalog =
    !accepted.contains("is_lone") || std::filesystem::is_directory(paths, ignored);
  for (;; std::this_thread::sleep_for(100ms)) {
    const auto cluster = client.get("/v1/cluster");
    if (cluster && (!awaits_catalog || count_active_nodes(cluster->fields) >= founders)) {
      std::cout << (options.as_json ? caucus::printable_json(cluster->text)
                                    : "The cluster is founded; nodes: " + std::to_string(founders))
                << '\n';
      if (!paths.empty())
        report_missing_groups(client, cluster->from);
      return 0;
    }
    if (steady_clock::now() > deadline)
      throw failure{3, "the cluster is founded, but not all of its nodes have started: see their "
                       "logs, and 'caucus nodes'"};
  }
}

} // namespace caucus_tool
