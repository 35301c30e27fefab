// `caucus skip`: lets the call that has stopped a group fail on all replicas (ADR 0059).

#include "actors/skips/skip_json.hpp"
#include "apps/caucus/cluster/cluster_info.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/node_addresses.hpp"
#include "base/printable.hpp"

#include <iostream>

namespace caucus_tool {

namespace skips = caucus::skips;

namespace {

skips::replica_reports read_execution_reports(cluster_client& client,
                                              const cluster_options& options,
                                              const node_addresses& nodes) {
  skips::replica_reports reports;
  for (const auto& [id, address] : nodes) {
    const auto response =
      require_from_node(id, client.get_from(address, options.group_path() + "/execution",
                                            cluster_client::diagnosis_timeout));
    if (response)
      reports.emplace(id, response->fields.get<skips::replica_report>());
    else
      std::cerr << "caucus: node " << id << ": " << caucus::printable(response.reason().what)
                << '\n';
  }
  return reports;
}

void print_disconnected_members(const skips::replica_reports& reports,
                                const node_addresses& connected) {
  std::set<uint64_t> members;
  for (const auto& [id, report] : reports)
    members.insert(report.members.begin(), report.members.end());
  for (const auto id : members)
    if (!connected.contains(id))
      std::cerr << "caucus: node " << id
                << " isn't connected, so the state of its replica is unknown\n";
}

void send_skip_requests(cluster_client& client, const cluster_options& options,
                        const node_addresses& nodes, const skips::skip_plan& plan) {
  for (const auto& [node, step, call] : plan.requests) {
    const auto verb = skips::skip_verbs.at(static_cast<size_t>(step)).first;
    const auto response = require_from_node(
      node, client.post_to(nodes.at(node), options.group_path().append("/").append(verb), call));
    if (!response)
      throw failure{
        3, "node " + std::to_string(node) + ": " + response.reason().what
             + "; the skip is unfinished and may keep the group stopped, so run this again"};
  }
}

void print_restarts(const skips::replica_reports& reports) {
  auto ids = json::array();
  for (const auto& [id, report] : reports)
    if (report.needs_restart)
      ids.push_back(id);
  if (!ids.empty())
    std::cout << "These nodes run the group again only after a restart: " << join_with_commas(ids)
              << ".\nRestart one at a time. Kill a node whose handler doesn't return.\n";
}

} // namespace

int run_skip(const cluster_options& options) {
  if (!options.is_confirmed && !options.is_dry_run)
    throw failure{2, "the command that has stopped the group then never takes effect: add --yes, "
                     "or see --dry-run"};
  auto client = options.make_client();
  const auto nodes = find_connected_nodes(require_cluster_info(client));
  const auto reports = read_execution_reports(client, options, nodes);
  if (std::ranges::all_of(reports, [](const auto& x) { return x.second.members.empty(); }))
    throw failure{1, "no node that answers has opened a group '" + caucus::printable(options.group)
                       + "' with typed actors (see caucus groups --all)"};
  for (const auto& [id, report] : reports)
    if (!report.problem.empty())
      std::cout << "node " << id << ": " << caucus::printable(report.problem) << '\n';
  print_disconnected_members(reports, nodes);
  const auto plan = skips::plan_skip(reports);
  if (!options.is_dry_run)
    send_skip_requests(client, options, nodes, plan);
  if (!plan.refusal.empty())
    throw failure{1, "nothing is skipped: " + plan.refusal
                       + "; docs/how-to/repair-a-group.md has the other remedies"};
  std::cout << (plan.requests.empty() ? "already skipped "
                : options.is_dry_run  ? "would skip "
                                      : "skipped ")
            << (plan.call.position != 0 ? "message " + std::to_string(plan.call.position) + " of "
                                        : "")
            << "entry " << plan.call.index << '\n';
  print_restarts(reports);
  return 0;
}

} // namespace caucus_tool
