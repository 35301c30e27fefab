#include "apps/caucus/cluster/cluster_info.hpp"

#include "apps/caucus/cluster/cluster_options.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"
#include "base/printable.hpp"

namespace caucus_tool {

namespace {

/// A node that is catching up has a stale copy of the catalog, which may show a loss that was
/// recovered long ago. If the node already reports a problem, the refresh would probably time out,
/// so it is skipped.
node_response refresh_cluster_info(cluster_client& client, node_response response) {
  if (!string_field(response.fields, "problem").empty())
    return response;
  auto current =
    client.get_once(response.from, "/v1/cluster?fresh=true", cluster_client::diagnosis_timeout);
  if (current)
    return *std::move(current);
  response = value_or_throw(client.get("/v1/cluster")); // By now, the node may know the cause.
  if (string_field(response.fields, "problem").empty()) {
    response.fields["problem"] =
      "reading the current catalog failed: " + caucus::printable(current.reason().what);
    response.text = response.fields.dump();
  }
  return response;
}

} // namespace

node_response fetch_cluster_info(cluster_client& client) {
  auto response = value_or_throw(client.get("/v1/cluster"));
  if (!array_field(response.fields, "nodes").empty())
    return refresh_cluster_info(client, std::move(response));
  // A single node creates its catalog only on demand, which `fresh=true` triggers.
  if (string_field(response.fields, "problem").empty())
    return require_current_cluster_info(client);
  for (const auto& other : target_nodes({}, client)) // The first node may have lost its disk.
    if (auto candidate =
          other.address ? client.get_from(*other.address, "/v1/cluster") : other.address.reason();
        candidate && !array_field(candidate->fields, "nodes").empty())
      return refresh_cluster_info(client, *std::move(candidate));
  return response;
}

node_response require_cluster_info(cluster_client& client) {
  auto response = fetch_cluster_info(client);
  if (array_field(response.fields, "nodes").empty())
    throw failure{1, string_field(response.fields, "problem")};
  return response;
}

node_response require_current_cluster_info(cluster_client& client) {
  return value_or_throw(client.get("/v1/cluster?fresh=true"));
}

} // namespace caucus_tool
