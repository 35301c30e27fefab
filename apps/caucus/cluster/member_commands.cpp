#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/nodes/named_member.hpp"
#include "apps/caucus/text/page_table.hpp"
#include "apps/caucus/text/printable.hpp"
#include "apps/serving/patient_change.hpp"

#include <algorithm>
#include <iostream>

namespace caucus_tool {

namespace {

bool is_leaders(const json& x) { return text_of(x, "role") == "leader"; }

/// Where the leader is that this answer names. Null if it names none.
const json* leader_in(const json& group) {
  for (const auto& x : list_of(group, "members"))
    if (number_of(x, "node") == number_of(group, "leader"))
      return &x;
  return nullptr;
}

std::string members_in(const json& group) {
  page_table table{{"NODE", "ADDRESS", "ROLE", "MATCH", "ACTIVE"}};
  // Only the leader knows how far the others are.
  const bool is_known = is_leaders(group);
  for (const auto& x : list_of(group, "members"))
    table.add({std::to_string(number_of(x, "node")), text_of(x, "address"),
               text_of(x, "role") + (&x == leader_in(group) ? " (leader)" : ""),
               // 0 of one that hasn't answered this leader: it may have all.
               is_known && (truth_of(x, "is_active") || number_of(x, "match") != 0)
                 ? std::to_string(number_of(x, "match"))
                 : "-",
               !is_known                  ? "-"
               : truth_of(x, "is_active") ? "yes"
                                          : "no"});
  return "configuration " + std::to_string(number_of(group, "configuration"))
         + (truth_of(group, "is_joint") ? ", joint" : "") + '\n' + table.text();
}

std::string explain_source(const json& group) {
  const auto fault = text_of(group, "fault");
  return "no leader answers; this list comes from node " + std::to_string(number_of(group, "node"))
         + (fault.empty() ? "" : ", which says '" + fault + "',") + " and may be out of date";
}

json change_of(const cluster_line& x, const char* kind) {
  if (x.member.empty())
    return {{"kind", kind}, {"node", x.node}};
  const auto member = named_member::parse(x.member);
  if (!member)
    throw failure{2, member.reason().what};
  return {{"kind", kind}, {"node", member->id}, {"address", to_string(member->address)}};
}

/// Whether the change adds a voter that the group has already: with --join-at a node adds itself.
bool has_added(const json& group, const json& change) {
  const auto& members = list_of(group, "members");
  return text_of(change, "kind") == "add"
         && std::any_of(members.begin(), members.end(), [&](const json& x) {
              return number_of(x, "node") == number_of(change, "node")
                     && text_of(x, "address") == text_of(change, "address")
                     && (text_of(x, "role") == "voter" || text_of(x, "role") == "staging");
            });
}

} // namespace

int run_members(const cluster_line& x) {
  auto nodes = x.open();
  auto told = or_fail(nodes.get(x.group_path()));
  if (const auto* leader = leader_in(told.fields); leader != nullptr && !is_leaders(told.fields))
    if (const auto address = caucus::parse_endpoint(text_of(*leader, "address")))
      if (auto better = nodes.get_from(*address, x.group_path());
          better && is_leaders(better->fields))
        told = *std::move(better);
  if (!is_leaders(told.fields))
    std::cerr << "caucus: " << printable(explain_source(told.fields)) << '\n';
  std::cout << (x.as_json ? printable_json(told.text) + "\n" : members_in(told.fields));
  return 0;
}

int run_change(const cluster_line& x, const char* kind) {
  json body{{"changes", json::array({change_of(x, kind)})}};
  if (x.expected_configuration)
    body["expected_configuration"] = *x.expected_configuration;
  auto nodes = x.open();
  caucus::result<node_answer> last{caucus::error{}};
  serving::change_patiently(std::chrono::milliseconds{x.timeout_ms}, [&] {
    last = nodes.post(x.group_path() + "/members", body);
    return last ? caucus::errc::none : last.reason().code;
  });
  if (!last && last.reason().code == caucus::errc::invalid_change)
    if (auto group = nodes.get(x.group_path());
        group && has_added(group->fields, body["changes"][0]))
      last = std::move(group);
  const auto told = or_fail(std::move(last));
  if (x.as_json)
    std::cout << printable_json(told.text) << '\n';
  else
    std::cout << "configuration " << number_of(told.fields, "configuration") << '\n';
  return 0;
}

int run_transfer(const cluster_line& x) {
  auto nodes = x.open();
  const auto told = or_fail(nodes.post(x.group_path() + "/transfer", {{"to", x.node}}));
  if (x.as_json)
    std::cout << printable_json(told.text) << '\n';
  else
    std::cout << "leader " << number_of(told.fields, "leader") << " term "
              << number_of(told.fields, "term") << '\n';
  return 0;
}

int run_step_down(const cluster_line& x) {
  auto nodes = x.open();
  const auto told = or_fail(nodes.post(x.group_path() + "/step-down", json::object()));
  if (x.as_json)
    std::cout << printable_json(told.text) << '\n';
  else
    std::cout << "stepped down in term " << number_of(told.fields, "term") << '\n';
  return 0;
}

} // namespace caucus_tool
