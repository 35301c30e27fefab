#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"
#include "base/generation.hpp"
#include "transport/http/percent.hpp"

#include <iostream>

namespace caucus_tool {

namespace {

/// The node compares the logs of others before it answers.
constexpr std::chrono::milliseconds comparison_time{5000};

std::string describe_plan(const json& plan) {
  page_table table{{"NODE", "LAST ENTRY", "OF TERM", "KNOWN AS COMMITTED"}};
  for (const auto& x : list_of(plan, "replicas"))
    table.add({std::to_string(number_of(x, "node")), std::to_string(number_of(x, "last")),
               std::to_string(number_of(x, "last_term")),
               std::to_string(number_of(x, "committed"))});
  auto text = table.text() + "\nNode " + std::to_string(number_of(plan, "survivor"))
              + " has the newest log that is left. What only the nodes "
              + with_commas(list_of(plan, "lost"))
              + " had is lost, even if it was acknowledged. Nobody can tell how much that is.\n";
  text += "If one of their old directories is still there, it may have more. Never start a node "
          "with it after this recovery.\n";
  if (const auto& removed = list_of(plan, "removes"); !removed.empty())
    text += "These nodes are silent, and get removed for good: " + with_commas(removed)
            + ". If they still have their data, start them instead.\n";
  return text;
}

/// The group's record changes for a moment after one of its nodes is removed.
caucus::result<node_answer> recover_at(cluster_client& nodes, const caucus::endpoint& node,
                                       const std::string& path) {
  for (int attempts_left = 10;; --attempts_left) {
    auto answer = nodes.post_to(node, path, json::object());
    if (answer || answer.reason().code != caucus::errc::configuration_mismatch
        || attempts_left == 0)
      return answer;
  }
}

} // namespace

int run_group_recovery(const cluster_line& x) {
  const auto name = x.is_about_catalog ? std::string{caucus::directory_name} : x.group;
  const auto path = "/v1/groups/" + caucus::http::to_percent(name) + "/recover";
  auto nodes = x.open();
  auto plan = or_fail(nodes.get(path, comparison_time));
  if (x.is_confirmed)
    plan = or_fail(recover_at(nodes, plan.from, path));
  // Only the survivor itself can recover the catalog.
  if (x.is_confirmed && !truth_of(plan.fields, "is_done"))
    plan = or_fail(nodes.post_to(or_fail(caucus::parse_endpoint(text_of(plan.fields, "address"))),
                                 path, json::object()));
  if (x.is_confirmed && !truth_of(plan.fields, "is_done"))
    throw failure{1, "the nodes disagree on who has the newest log; try again"};
  if (x.as_json)
    std::cout << printable_json(plan.text) << '\n';
  else
    std::cout << printable_lines(describe_plan(plan.fields))
              << (x.is_confirmed ? "It goes on from that node, and gets new replicas.\n"
                                 : "Nothing was changed. To go on from that node, add --yes.\n");
  return 0;
}

} // namespace caucus_tool
