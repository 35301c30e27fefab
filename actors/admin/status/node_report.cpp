#include "actors/admin/status/node_report.hpp"

#include "actors/admin/health/sentences.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

using nlohmann::ordered_json;

constexpr int64_t ms = 1'000'000;

/// Of a node to which there is no connection.
node_report::condition lost(node_id id, const known_peers::peer& x, const node_context& by) {
  if (x.is_refused) // Another start wouldn't help.
    return {.state = "refused", .problems = {x.reason}};
  auto told = "node " + std::to_string(id.value());
  if (x.was_connected)
    told += " has been silent for " + how_long((by.lasting_ns() - x.since_ns) / ms);
  else
    told += " hasn't answered since node " + std::to_string(by.options.id.value()) + " started";
  if (!x.reason.empty() && x.reason.find("was silent for") == std::string::npos)
    told += ": " + x.reason;
  return {.state = "silent", .problems = {std::move(told)}};
}

/// After a node has moved, a group or --members still has its old address for a while. The node
/// itself knows which of them is right.
std::string address_of(const known_peers::peer& x, const std::string& said) {
  for (const auto& place : x.places)
    if (to_string(place) == said)
      return said;
  return x.places.empty() ? "" : to_string(x.places.front());
}

node_report::group_counts count_groups(const node_context& node) {
  using enum unready_groups::lack;
  const auto unready = node.unready.look(0).by_lack;
  return {.open = node.board.size(),
          .led = node.board.led(),
          .without_leader = unready.at(static_cast<size_t>(leader)),
          .out_of_service = unready.at(static_cast<size_t>(service)),
          .awake = node.ticks.awake()};
}

} // namespace

node_report node_report::of(const node_context& node, const node_checks& checks, int64_t started_ms,
                            const std::map<node_id, condition>& said) {
  const auto now_ns = node.environment->wall_clock_ns();
  auto own = checks.describe_condition();
  node_report x{.cluster = node.options.cluster,
                .node = node.options.id,
                .version = CAUCUS_VERSION,
                .address = to_string(node.own_address()),
                .time_ms = now_ns / ms,
                .started_ms = started_ms,
                .is = {std::string{own.state}, std::move(own.faults)},
                .groups = count_groups(node),
                .disk_free_bytes = node.metrics->disk_free_bytes,
                .disk_size_bytes = node.metrics->disk_size_bytes,
                .log_batches = node.log_batches,
                .log_syncs = node.log_syncs,
                .log_bytes = node.log_bytes,
                .executed = node.board.executed()};
  x.nodes.emplace(x.node, peer{x.address, true, started_ms, x.is});
  for (auto [id, known] : node.cluster.all()) {
    const auto told = said.find(id);
    const bool gives_no_answer = told != said.end() && told->second.state == condition{}.state
                                 && !told->second.problems.empty();
    if (node.hung_up_ns != 0 && known.is_connected && gives_no_answer) {
      known.is_connected = false;
      known.since_ns = node.hung_up_ns;
    }
    x.nodes.emplace(
      id, peer{.address = address_of(known, told != said.end() ? told->second.address : ""),
               .is_connected = known.is_connected,
               .since_ms = node.since_ms(known),
               .is = !known.is_connected  ? lost(id, known, node)
                     : told != said.end() ? told->second
                                          : condition{}});
  }
  return x;
}

std::string node_report::to_json() const {
  auto all = ordered_json::array();
  for (const auto& [id, x] : nodes)
    all.push_back({{"node", id.value()},
                   {"address", x.address},
                   {"is_connected", x.is_connected},
                   {"since_ms", x.since_ms},
                   {"state", x.is.state},
                   {"problems", x.is.problems}});
  const ordered_json told{
    {"cluster", cluster},
    {"node", node.value()},
    {"version", version},
    {"address", address},
    {"time_ms", time_ms},
    {"started_ms", started_ms},
    {"state", is.state},
    {"problems", is.problems},
    {"nodes", std::move(all)},
    {"groups",
     {{"open", groups.open},
      {"led", groups.led},
      {"without_leader", groups.without_leader},
      {"out_of_service", groups.out_of_service},
      {"awake", groups.awake}}},
    {"disk", {{"free_bytes", disk_free_bytes}, {"size_bytes", disk_size_bytes}}},
    {"log", {{"batches", log_batches}, {"syncs", log_syncs}, {"bytes", log_bytes}}},
    {"executed", executed}};
  return told.dump(-1, ' ', false, ordered_json::error_handler_t::replace) + "\n";
}

} // namespace caucus
