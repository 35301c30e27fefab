#include "actors/admin/status/node_report.hpp"

#include "actors/admin/health/health_report.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/admin/status/destination_report.hpp"
#include "actors/cluster/health/sentences.hpp"
#include "actors/cluster/records/catalog_copy.hpp"
#include "actors/cluster/rules/issuer_rules.hpp"
#include "actors/peers/clock_errors.hpp"
#include "actors/shards/shard_names.hpp"
#include "caucus/port_policy.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

using nlohmann::ordered_json;

constexpr int64_t ns_per_millisecond = 1'000'000;

/// Describes a peer to which there is no connection.
node_report::condition describe_disconnected(node_id id, const known_peers::peer& peer,
                                             const node_view& node) {
  if (peer.is_refused) // Unlike a silent node, this one isn't helped by a restart.
    return {.state = "refused", .problems = {peer.reason}};
  auto text = "node " + std::to_string(id.value());
  if (peer.was_connected)
    text += " has been silent for "
            + format_duration((node.context.lasting_ns() - peer.since_ns) / ns_per_millisecond);
  else
    text += " hasn't answered since node " + std::to_string(node.options.id.value()) + " started";
  if (!peer.reason.empty() && !peer.has_timed_out)
    text += ": " + peer.reason;
  return {.state = "silent", .problems = {std::move(text)}};
}

/// After a node has moved, a group or `--members` may still list its old address. This prefers the
/// known address that the node reports itself.
std::string address_of(const known_peers::peer& peer, const std::string& reported) {
  for (const auto& place : peer.places)
    if (to_string(place) == reported)
      return reported;
  return peer.places.empty() ? "" : to_string(peer.places.front());
}

node_report::group_counts count_groups(const node_view& node) {
  using enum unready_groups::lack;
  const auto unready = node.reports.unready.look(0).by_lack;
  return {.open = node.reports.board.size(),
          .led = node.reports.board.led(),
          .without_leader = unready.at(static_cast<size_t>(leader)),
          .out_of_service = unready.at(static_cast<size_t>(service)),
          .awake = node.routing.ticks.awake()};
}

void warn_of_second_cluster(const node_view& node, std::vector<std::string>& warnings) {
  const auto refusals = node.peers.foreign.list(node.context.lasting_ns());
  std::vector<node_id> unlisted; // The others show as `refused` among the nodes.
  for (const auto& [id, reason] : refusals)
    if (const auto known = node.peers.known.find(id); !known || !known->is_refused)
      unlisted.push_back(id);
  if (!unlisted.empty())
    warnings.push_back("a second cluster runs, and may accept writes. Its " + format_nodes(unlisted)
                       + " tried to connect. Decide which cluster goes on: "
                       + refusals.at(unlisted.front()));
}

void warn_of_actors(const node_view& node, std::vector<std::string>& warnings) {
  const auto gauges = node.reports.actors->all();
  const auto add = [&](std::atomic<uint64_t> actor_gauge::*count, const char* text) {
    if (std::ranges::any_of(gauges, [&](const auto& x) { return (*x).*count != 0; }))
      warnings.emplace_back(text);
  };
  if (const auto slow = node.reports.actors->slow_calls(); !slow.empty())
    warnings.push_back("the handler of " + slow.front()->message + " for "
                       + on_one_line(slow.front()->actor)
                       + " is taking a long time (see caucus actors)");
  if (!node.reports.actors->crashed_calls(node.context.environment->wall_clock_ns()).empty())
    warnings.emplace_back("calls fail because they have crashed a node (see caucus actors)");
  add(&actor_gauge::paused_actors,
      "actors are paused, or wait for a slow handler or an upgrade (see caucus actors)");
  add(&actor_gauge::troubled_workflows,
      "workflows are paused, or have failed compensations (see caucus workflows)");
  add(&actor_gauge::large_actors, "actors are near the limit for a state (see caucus actors)");
  add(&actor_gauge::dead_letters, "there are dead letters (see caucus dead-letters)");
  if (const auto found =
        std::ranges::find_if(gauges, [](const auto& x) { return x->outdated_indexes != 0; });
      found != gauges.end())
    warnings.push_back("an index is outdated (run caucus configure " + kind_of((*found)->group)
                       + " --refill-indexes)");
  for (const auto& gauge : gauges)
    if (const auto sender = gauge->backlogged(); !sender.empty()) {
      warnings.push_back("too many messages of " + on_one_line(sender)
                         + " are waiting (see caucus actors)");
      break;
    }
  destination_report::of(node).add_warnings(warnings);
  if (node.reports.is_issuer_failing)
    warnings.emplace_back(
      "the identity provider's keys can't be fetched (see keys_unavailable in the logs)");
  if (node.reports.ignores_access_rules)
    warnings.emplace_back("the program's access rules aren't in force without oidc-issuer");
  if (node.context.metrics->replaced_states != 0)
    warnings.push_back("since its start, node " + std::to_string(node.options.id.value())
                       + " has replaced a state that differed (see state_differs in its log)");
}

void warn_of_open_ports(const node_view& node, std::vector<std::string>& warnings) {
  auto open = node.health ? node.health->summarize().open_nodes : std::set<node_id>{};
  if (node.options.tls_optional)
    open.insert(node.options.id);
  for (const auto id : open)
    warnings.push_back("the port of node " + std::to_string(id.value())
                       + " is still open to everybody (restart it without tls-optional)");
}

void warn_of_issuer(const node_view& node, std::vector<std::string>& warnings) {
  const cluster::issuer_record configured{node.options.oidc_issuer, node.options.oidc_user_claim};
  if (node.catalog == nullptr || configured.issuer.empty())
    return;
  const auto recorded = node.catalog->all()->users;
  if (!recorded.issuer.empty() && !cluster::agrees_with(configured, recorded))
    warnings.push_back(cluster::describe_mismatch(configured, recorded));
}

void warn_of_clocks(const node_view& node, std::vector<std::string>& warnings) {
  const auto errors = measure_clock_errors(node.peers);
  for (const auto& [id, error_ns] : errors) {
    const auto error_ms = std::abs(error_ns) / ns_per_millisecond;
    if (error_ms <= 1000 * clock_check::tolerated_s)
      continue;
    const auto agreeing = std::ranges::count_if(errors, [](const auto& other) {
      return std::abs(other.second) / ns_per_millisecond <= 1000 * clock_check::tolerated_s;
    });
    const bool has_majority = 2 * static_cast<size_t>(agreeing) > errors.size();
    warnings.push_back("the clock of node " + std::to_string(id.value()) + " is "
                       + format_duration(error_ms) + (error_ns > 0 ? " ahead of" : " behind")
                       + (has_majority ? " the others" : " another, and either may be wrong")
                       + ": compare all clocks, and set the wrong ones");
  }
}

} // namespace

node_report node_report::of(const node_view& node, const node_checks& checks, int64_t started_ms,
                            const std::map<node_id, condition>& reported) {
  auto own = checks.describe_condition();
  node_report report{.cluster = node.options.cluster,
                     .node = node.options.id,
                     .version = CAUCUS_VERSION,
                     .address = to_string(node.peers.own_address()),
                     .time_ms = node.context.wall_clock_ms(),
                     .started_ms = started_ms,
                     .health = {std::string{own.state}, std::move(own.faults)},
                     .groups = count_groups(node),
                     .disk_free_bytes = node.context.metrics->disk_free_bytes,
                     .disk_size_bytes = node.context.metrics->disk_size_bytes,
                     .log_batches = node.context.metrics->log_batches,
                     .log_syncs = node.context.metrics->log_syncs,
                     .log_bytes = node.context.metrics->log_bytes,
                     .executed = node.reports.board.executed()};
  warn_of_second_cluster(node, report.warnings);
  warn_of_clocks(node, report.warnings);
  warn_of_actors(node, report.warnings);
  warn_of_open_ports(node, report.warnings);
  warn_of_issuer(node, report.warnings);
  report.is_restricted = node.options.port_policy && node.options.port_policy->is_restricted();
  if (node.health)
    report.verdicts = node.health->summarize();
  report.nodes.emplace(report.node, peer{report.address, true, started_ms, report.health});
  for (auto [id, known] : node.peers.known.all()) {
    const auto entry = reported.find(id);
    const bool gives_no_answer = entry != reported.end() && entry->second.state == condition{}.state
                                 && !entry->second.problems.empty();
    if (node.peers.hung_up_ns != 0 && known.is_connected && gives_no_answer) {
      known.is_connected = false;
      known.since_ns = node.peers.hung_up_ns;
    }
    report.nodes.emplace(
      id, peer{.address = address_of(known, entry != reported.end() ? entry->second.address : ""),
               .is_connected = known.is_connected,
               .since_ms = node.peers.since_ms(known),
               .health = !known.is_connected       ? describe_disconnected(id, known, node)
                         : entry != reported.end() ? entry->second
                                                   : condition{}});
  }
  return report;
}

std::string node_report::to_json() const {
  auto rows = ordered_json::array();
  for (const auto& [id, entry] : nodes)
    rows.push_back({{"node", id.value()},
                    {"address", entry.address},
                    {"is_connected", entry.is_connected},
                    {"since_ms", entry.since_ms},
                    {"state", entry.health.state},
                    {"problems", entry.health.problems}});
  const ordered_json body{
    {"cluster", cluster},
    {"node", node.value()},
    {"version", version},
    {"address", address},
    {"time_ms", time_ms},
    {"started_ms", started_ms},
    {"state", health.state},
    {"problems", health.problems},
    {"warnings", warnings},
    {"is_restricted", is_restricted},
    {"nodes", std::move(rows)},
    {"groups",
     {{"open", groups.open},
      {"led", groups.led},
      {"without_leader", groups.without_leader},
      {"out_of_service", groups.out_of_service},
      {"awake", groups.awake}}},
    {"health", describe_health(verdicts)},
    {"disk", {{"free_bytes", disk_free_bytes}, {"size_bytes", disk_size_bytes}}},
    {"log", {{"batches", log_batches}, {"syncs", log_syncs}, {"bytes", log_bytes}}},
    {"executed", executed}};
  return to_json_body(body);
}

} // namespace caucus
