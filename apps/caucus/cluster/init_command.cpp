#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/printable.hpp"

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

} // namespace

int run_init(const cluster_options& options) {
  using namespace std::chrono;
  auto body = json::object();
  std::string paths;
  for (const auto& file : options.files)
    paths += (paths.empty() ? "" : ",") + std::filesystem::absolute(file).string();
  if (!paths.empty())
    body["restore"] = paths;
  auto client = options.make_client();
  const auto deadline = steady_clock::now() + milliseconds{options.timeout_ms};
  const auto founders =
    int_field(value_or_throw(client.post_without_probe("/v1/init", body)).fields, "nodes");
  for (;; std::this_thread::sleep_for(100ms)) {
    const auto cluster = client.get("/v1/cluster");
    if (cluster && count_active_nodes(cluster->fields) >= founders) {
      std::cout << (options.as_json ? printable_json(cluster->text)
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
