#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/cluster/group_pages.hpp"
#include "apps/caucus/text/for_shell.hpp"
#include "apps/caucus/text/moment.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"
#include "apps/wal/opened_log.hpp"

#include <algorithm>
#include <iostream>

namespace caucus_tool {

namespace {

/// For people, who look at the first ones. `groups --trouble` has all.
constexpr size_t troubles_max = 20;

std::string leader_named(const json& x) {
  const auto leader = number_of(x, "leader");
  return leader != 0 ? std::to_string(leader) : "none";
}

page_table groups_in(const json& groups) {
  page_table table{{"GROUP", "ROLE", "TERM", "LEADER", "COMMIT", "APPLIED"}};
  for (const auto& x : groups) {
    // Older nodes report only what they have given to the state machine.
    const auto applied = number_of(x, x.contains("applied") ? "applied" : "committed");
    table.add({text_of(x, "group"), text_of(x, "role"), std::to_string(number_of(x, "term")),
               leader_named(x), std::to_string(number_of(x, "committed")),
               std::to_string(applied)});
    if (const auto problem = text_of(x, "problem"); !problem.empty())
      table.add_note(problem);
  }
  return table;
}

std::string headline(const node_answer& told) {
  const auto& x = told.fields;
  auto text = "cluster " + text_of(x, "cluster") + ", as node "
              + std::to_string(number_of(x, "node")) + " at " + to_string(told.from) + " sees it";
  const auto disk = x.find("disk");
  if (disk != x.end() && number_of(*disk, "size_bytes") > 0)
    text += "; its disk has "
            + caucus::wal_tool::to_size(static_cast<uint64_t>(number_of(*disk, "free_bytes")))
            + " free";
  return printable(text);
}

page_table nodes_in(const json& status) {
  page_table table{{"NODE", "ADDRESS", "STATE", "SINCE"}};
  const auto now = number_of(status, "time_ms");
  for (const auto& x : list_of(status, "nodes")) {
    const auto since = number_of(x, "since_ms");
    table.add({std::to_string(number_of(x, "node")), text_of(x, "address"), text_of(x, "state"),
               since == 0 ? "-" : clock_time(since) + ", " + duration(now - since) + " ago"});
    for (const auto& problem : list_of(x, "problems"))
      if (problem.is_string())
        table.add_note(problem.get<std::string>());
  }
  return table;
}

std::string count_of(int64_t groups) {
  return std::to_string(groups) + (groups == 1 ? " group" : " groups");
}

} // namespace

int run_status(const cluster_line& x) {
  auto nodes = x.open();
  const auto told = or_fail(nodes.get("/v1/status"));
  if (x.as_json) {
    std::cout << printable_json(told.text) << '\n';
    return 0;
  }
  std::cout << headline(told) << "\n\n" << nodes_in(told.fields).text() << '\n';
  const auto troubles = or_fail(all_groups(nodes, true, troubles_max));
  const auto& groups = list_of(troubles.fields, "groups");
  auto open = count_of(number_of(troubles.fields, "open"));
  if (const auto cluster = nodes.get_from(told.from, "/v1/cluster")) {
    if (number_of(cluster->fields, "groups") > number_of(troubles.fields, "open"))
      open += " on this node";
    if (const auto others = text_of(cluster->fields, "unreachable"); !others.empty())
      std::cout << printable(others) << '\n';
    if (truth_of(cluster->fields, "lacks_majority"))
      std::cout << printable(text_of(cluster->fields, "problem")) << '\n';
  }
  if (groups.empty()) {
    std::cout << open << ", none in trouble\n";
    const auto& all = list_of(told.fields, "nodes");
    if (std::any_of(all.begin(), all.end(),
                    [](const json& node) { return text_of(node, "state") == "silent"; }))
      std::cout << "'caucus why GROUP' says whether one more loss would be too much.\n";
    return 0;
  }
  const bool has_more = !text_of(troubles.fields, "next").empty();
  std::cout << (has_more ? "more than " : "") << groups.size() << " of " << open << " in trouble:\n"
            << groups_in(groups).text() << "\nmore: caucus why "
            << for_shell(printable(text_of(groups.front(), "group"))) << '\n';
  return 0;
}

int run_groups(const cluster_line& x) {
  auto nodes = x.open();
  const auto told = or_fail(all_groups(nodes, x.only_trouble, SIZE_MAX));
  if (x.as_json)
    std::cout << printable_json(told.fields.dump()) << '\n';
  else if (const auto table = groups_in(list_of(told.fields, "groups")); !table.is_empty())
    std::cout << table.text();
  else
    std::cout << count_of(number_of(told.fields, "open"))
              << (x.only_trouble ? ", none in trouble\n" : "\n");
  return 0;
}

} // namespace caucus_tool
