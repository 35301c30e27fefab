#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/printable.hpp"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

int64_t count_active_nodes(const json& cluster) {
  const auto& all = list_of(cluster, "nodes");
  return std::count_if(all.begin(), all.end(), [](const json& node) {
    return text_of(node, "state") == "active" && truth_of(node, "is_connected");
  });
}

} // namespace

int run_init(const cluster_line& x) {
  using namespace std::chrono;
  auto body = json::object();
  std::string paths;
  for (const auto& file : x.files)
    paths += (paths.empty() ? "" : ",") + std::filesystem::absolute(file).string();
  if (!paths.empty())
    body["restore"] = paths;
  auto nodes = x.open();
  const auto deadline = steady_clock::now() + milliseconds{x.timeout_ms};
  const auto founders = number_of(or_fail(nodes.post_unprobed("/v1/init", body)).fields, "nodes");
  for (;; std::this_thread::sleep_for(100ms)) {
    const auto cluster = nodes.get("/v1/cluster");
    if (cluster && count_active_nodes(cluster->fields) >= founders) {
      std::cout << (x.as_json ? printable_json(cluster->text)
                              : "The cluster is founded; nodes: " + std::to_string(founders))
                << '\n';
      return 0;
    }
    if (steady_clock::now() > deadline)
      throw failure{3, "the cluster is founded, but not all of its nodes have started: see their "
                       "logs, and 'caucus nodes'"};
  }
}

} // namespace caucus_tool
