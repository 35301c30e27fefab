#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/target_nodes.hpp"
#include "base/printable.hpp"
#include "transport/http/percent.hpp"

#include <iostream>
#include <thread>

namespace caucus_tool {

namespace {

using caucus::errc;
using caucus::result;

/// `--wait` gives up after this many consecutive failures, because the node is probably down
/// already.
constexpr int failures_max = 3;
constexpr int no_wait_helps_status = 4;
constexpr int not_reserved_status = 5;

result<node_response> query_zone_may_stop(cluster_client& client, const std::string& zone) {
  auto response = client.get("/v1/may-stop?zone=" + caucus::http::to_percent(zone),
                             cluster_client::diagnosis_timeout);
  if (!response && response.reason().code == errc::invalid_argument)
    throw failure{2, response.reason().what};
  return response;
}

/// Only this node is asked: any other would answer about itself.
result<node_response> query_node_may_stop(const cluster_options& options, cluster_client& client,
                                          const caucus::endpoint& node) {
  if (options.reserves) {
    auto response = client.post_without_probe(
      "/v1/may-stop/reserve", {{"milliseconds", options.reserved_seconds * 1000}}, {node});
    // A store with authentication gives reservations only to root.
    const bool lacks_user = options.user.empty() && !client.login_refusal().empty();
    if (response || !lacks_user)
      return response;
  }
  return client.get_from(node, "/v1/may-stop", cluster_client::diagnosis_timeout);
}

result<node_response> query_may_stop(const cluster_options& options) {
  auto client = options.make_client();
  if (!options.zone.empty())
    return query_zone_may_stop(client, options.zone);
  if (options.node == 0)
    return query_node_may_stop(options, client, caucus::endpoint{client.nodes().front()});
  const auto address = client.address_of(options.node);
  if (!address)
    return address.reason();
  return require_from_node(options.node, query_node_may_stop(options, client, *address));
}

/// Nothing for a no that may become a yes.
std::optional<int> final_status(const cluster_options& options, const json& answer) {
  if (bool_field(answer, "may_stop"))
    return options.reserves && int_field(answer, "reserved_ms") == 0 ? not_reserved_status : 0;
  if (options.reserves && bool_field(answer, "is_final"))
    return no_wait_helps_status;
  return std::nullopt;
}

std::string describe_answer(const cluster_options& options, const node_response& response) {
  if (options.as_json)
    return caucus::printable_json(response.text);
  auto text = caucus::printable(string_field(response.fields, "why"));
  const auto status = final_status(options, response.fields);
  if (status == no_wait_helps_status)
    text += " No wait helps.";
  if (const auto reserved_ms = int_field(response.fields, "reserved_ms"); reserved_ms != 0)
    text += "\nThe stop is reserved for " + std::to_string(reserved_ms / 1000)
            + " s. If the node still runs then, ask again.";
  else if (status == not_reserved_status)
    text += "\nThe stop isn't reserved: that needs a catalog that outlasts the stop, and --user "
            "for a store with authentication. See to it that no other node stops.";
  return text;
}

int cancel_reservation(const cluster_options& options) {
  auto client = options.make_client();
  auto node = options.node;
  if (node == 0)
    node = static_cast<uint64_t>(int_field(
      value_or_throw(client.get_from(caucus::endpoint{client.nodes().front()}, "/v1/status?local"))
        .fields,
      "node"));
  const auto response = value_or_throw(
    client.post("/v1/nodes/" + std::to_string(node) + "/cancel-stop", json::object()));
  std::cout << (options.as_json ? caucus::printable_json(response.text)
                                : "node " + std::to_string(node) + " has no reservation now")
            << '\n';
  return 0;
}

} // namespace

int run_may_stop(const cluster_options& options) {
  const auto addresses = cluster_access::parse_nodes(options.nodes);
  if (options.node == 0 && options.zone.empty() && addresses && addresses->size() != 1)
    throw failure{2,
                  "NODE or --zone is required, unless --nodes is the address of that node alone"};
  if (options.cancels)
    return cancel_reservation(options);
  constexpr int rounds_per_line = 10;
  for (int round = 0, failures = 0;; ++round) {
    const auto response = query_may_stop(options);
    // After an identity mismatch the node may still be running and voting.
    const bool is_running = response || response.reason().code == errc::identity_mismatch;
    failures = is_running ? 0 : failures + 1;
    if (!response && (!options.waits || failures == failures_max))
      throw failure{3, (options.node == 0 ? "the node" : "node " + std::to_string(options.node))
                         + " doesn't say: " + response.reason().what};
    const auto status = response ? final_status(options, response->fields) : std::nullopt;
    if (response && (status || round % rounds_per_line == 0))
      std::cout << describe_answer(options, *response) << std::endl;
    else if (round % rounds_per_line == 0)
      std::cerr << "caucus: " << caucus::printable(response.reason().what) << '\n';
    if (status || !options.waits)
      return status.value_or(1);
    std::this_thread::sleep_for(std::chrono::seconds{1});
  }
}

} // namespace caucus_tool
