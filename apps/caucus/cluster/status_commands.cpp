#include "apps/caucus/cluster/cluster_health.hpp"
#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/group_listing.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "apps/caucus/text/time_format.hpp"
#include "apps/wal/opened_log.hpp"
#include "base/printable.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

/// `caucus status` shows at most this many unhealthy groups. `caucus groups --trouble` shows all.
constexpr size_t unhealthy_shown_max = 20;

std::string format_leader(const json& group) {
  const auto leader = int_field(group, "leader");
  return leader != 0 ? std::to_string(leader) : "none";
}

terminal_table groups_table(const json& groups) {
  terminal_table table{{"GROUP", "ROLE", "TERM", "LEADER", "COMMIT", "APPLIED"}};
  for (const auto& group : groups) {
    if (const auto role = string_field(group, "role"); role.empty()) // It isn't open on this node.
      table.add({string_field(group, "group"), "-", "-", "-", "-", "-"});
    else
      table.add({string_field(group, "group"), role, std::to_string(int_field(group, "term")),
                 format_leader(group), std::to_string(int_field(group, "committed")),
                 std::to_string(int_field(group, "applied"))});
    const auto trouble = string_field(group, "trouble");
    if (!trouble.empty())
      table.add_note(trouble);
    if (const auto problem = string_field(group, "problem"); !problem.empty() && problem != trouble)
      table.add_note(problem);
  }
  return table;
}

std::string status_headline(const node_response& response) {
  const auto& status = response.fields;
  auto text = "cluster " + string_field(status, "cluster") + ", as node "
              + std::to_string(int_field(status, "node")) + " at " + to_string(response.from)
              + " sees it";
  const auto disk = status.find("disk");
  if (disk != status.end() && int_field(*disk, "size_bytes") > 0)
    text += "; its disk has "
            + caucus::wal_tool::to_size(static_cast<uint64_t>(int_field(*disk, "free_bytes")))
            + " free";
  return caucus::printable(text);
}

terminal_table nodes_table(const json& status) {
  terminal_table table{{"NODE", "ADDRESS", "STATE", "SINCE"}};
  const auto now = int_field(status, "time_ms");
  for (const auto& node : array_field(status, "nodes")) {
    const auto since = int_field(node, "since_ms");
    table.add(
      {std::to_string(int_field(node, "node")), string_field(node, "address"),
       string_field(node, "state"),
       since == 0 ? "-" : format_clock_time(since) + ", " + format_duration(now - since) + " ago"});
    for (const auto& problem : array_field(node, "problems"))
      if (problem.is_string())
        table.add_note(problem.get<std::string>());
  }
  return table;
}

/// For a node that gives no verdicts: the problems of its own replicas.
void print_unready_groups(cluster_client& client) {
  const auto unready = value_or_throw(list_node_groups(client, true, unhealthy_shown_max));
  if (const auto table = groups_table(array_field(unready.fields, "groups")); !table.is_empty())
    std::cout << table.text() << '\n';
}

/// Why a list of groups in trouble may be incomplete. Empty if it is complete.
std::string describe_missing_reports(const caucus::result<cluster_health>& health) {
  if (health && health->is_complete())
    return "";
  if (health)
    return "The node is starting or has failed, so this may miss trouble. Ask another node.\n";
  return "The node gave no verdicts, so this may miss trouble:\n"
         + caucus::printable(health.reason().what) + '\n';
}

} // namespace

int run_status(const cluster_options& options) {
  auto client = options.make_client();
  const auto response = value_or_throw(client.get("/v1/status"));
  if (options.as_json) {
    std::cout << caucus::printable_json(response.text) << '\n';
    return 0;
  }
  std::cout << status_headline(response) << "\n\n" << nodes_table(response.fields).text() << '\n';
  for (const auto& warning : array_field(response.fields, "warnings"))
    if (warning.is_string())
      std::cout << "Warning: " << caucus::printable(warning.get<std::string>()) << ".\n\n";
  const auto health = cluster_health::fetch(client, response.from);
  if (health)
    std::cout << health->describe();
  else
    print_unready_groups(client);
  std::cout << describe_missing_reports(health);
  return 0;
}

int run_groups(const cluster_options& options) {
  auto client = options.make_client();
  const auto response = value_or_throw(list_node_groups(client, options.only_unhealthy, SIZE_MAX));
  if (options.as_json)
    std::cout << caucus::printable_json(response.fields.dump()) << '\n';
  else if (const auto table = groups_table(array_field(response.fields, "groups"));
           !table.is_empty())
    std::cout << table.text();
  else
    std::cout << format_group_count(int_field(response.fields, "open"))
              << (options.only_unhealthy ? ", none in trouble\n" : "\n");
  if (options.only_unhealthy && !options.as_json)
    std::cout << describe_missing_reports(cluster_health::fetch(client, response.from));
  return 0;
}

} // namespace caucus_tool
