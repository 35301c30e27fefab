#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"
#include "apps/caucus/text/printable.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "transport/http/percent.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

/// Longer than the default, because the node first queries other nodes, which may not respond.
constexpr std::chrono::milliseconds diagnosis_timeout{3000};
/// `--wait` gives up after this many consecutive failures, because the node is probably down
/// already.
constexpr int failures_max = 3;

caucus::result<node_response> query_zone_may_stop(cluster_client& client, const std::string& zone) {
  auto response =
    client.get("/v1/may-stop?zone=" + caucus::http::to_percent(zone), diagnosis_timeout);
  if (!response && response.reason().code == caucus::errc::invalid_argument)
    throw failure{2, response.reason().what};
  // An older node ignores `zone` and answers about itself.
  if (response && string_field(response->fields, "zone") != zone)
    throw failure{3, "the node that was asked runs a release without zones"};
  return response;
}

caucus::result<node_response> query_may_stop(const cluster_options& options) {
  auto client = options.make_client();
  if (!options.zone.empty())
    return query_zone_may_stop(client, options.zone);
  if (options.node == 0)
    return client.get("/v1/may-stop", diagnosis_timeout);
  const auto address = client.address_of(options.node);
  if (!address)
    return address.reason();
  return require_from_node(options.node,
                           client.get_from(*address, "/v1/may-stop", diagnosis_timeout));
}

} // namespace

int run_why(const cluster_options& options) {
  auto client = options.make_client();
  const auto response =
    value_or_throw(client.get(options.group_path() + "/why", diagnosis_timeout));
  if (options.as_json) {
    std::cout << printable_json(response.text) << '\n';
    return 0;
  }
  std::cout << printable(string_field(response.fields, "why")) << '\n';
  if (const auto next = string_field(response.fields, "next_step"); !next.empty())
    std::cout << printable(next) << '\n';
  return 0;
}

int run_may_stop(const cluster_options& options) {
  const auto addresses = cluster_access::parse_nodes(options.nodes);
  if (options.node == 0 && options.zone.empty() && addresses && addresses->size() != 1)
    throw failure{2,
                  "NODE or --zone is required, unless --nodes is the address of that node alone"};
  constexpr int rounds_per_line = 10;
  for (int round = 0, failures = 0;; ++round) {
    const auto response = query_may_stop(options);
    // After an identity mismatch the node may still be running and voting.
    const bool is_running = response || response.reason().code == caucus::errc::identity_mismatch;
    failures = is_running ? 0 : failures + 1;
    if (!response && (!options.waits || failures == failures_max))
      throw failure{3, (options.node == 0 ? "the node" : "node " + std::to_string(options.node))
                         + " doesn't say: " + response.reason().what};
    const bool may_stop = response && bool_field(response->fields, "may_stop");
    if (response && (may_stop || round % rounds_per_line == 0))
      std::cout << (options.as_json ? printable_json(response->text)
                                    : printable(string_field(response->fields, "why")))
                << std::endl;
    else if (round % rounds_per_line == 0)
      std::cerr << "caucus: " << printable(response.reason().what) << '\n';
    if (may_stop || !options.waits)
      return may_stop ? 0 : 1;
    std::this_thread::sleep_for(std::chrono::seconds{1});
  }
}

int run_log_level(const cluster_options& options) {
  auto client = options.make_client();
  terminal_table table{{"NODE", "LEVEL", "WAS"}};
  int status = 0;
  for (const auto& node : target_nodes(options, client)) {
    const auto response =
      node.address ? require_from_node(
        node.id, client.post_to(*node.address, "/v1/log-level", {{"level", options.level}}))
                   : caucus::result<node_response>{node.address.reason()};
    if (!response) {
      std::cerr << "caucus: node " << node.id << ": " << printable(response.reason().what) << '\n';
      status = std::max(status, cluster_client::may_be_executed(response.reason().code) ? 3 : 1);
    } else if (options.as_json) {
      std::cout << printable_json(response->text) << '\n';
    } else {
      table.add({std::to_string(node.id), string_field(response->fields, "level"),
                 string_field(response->fields, "was")});
    }
  }
  if (!table.is_empty())
    std::cout << table.text();
  return status;
}

} // namespace caucus_tool
