#include "apps/caucus/cluster/commands.hpp"
#include "apps/caucus/nodes/member_address.hpp"
#include "apps/caucus/text/terminal_table.hpp"
#include "apps/serving/patient_change.hpp"
#include "base/printable.hpp"

#include <algorithm>
#include <iostream>

namespace caucus_tool {

namespace {

bool is_from_leader(const json& group) { return string_field(group, "role") == "leader"; }

/// Returns the leader's entry in the group's list of members, or null if there is none.
const json* find_leader(const json& group) {
  for (const auto& member : array_field(group, "members"))
    if (int_field(member, "node") == int_field(group, "leader"))
      return &member;
  return nullptr;
}

std::string format_members(const json& group) {
  terminal_table table{{"NODE", "ADDRESS", "ROLE", "MATCH", "ACTIVE"}};
  // Only the leader knows the progress of the other members.
  const bool knows_progress = is_from_leader(group);
  for (const auto& member : array_field(group, "members"))
    table.add(
      {std::to_string(int_field(member, "node")), string_field(member, "address"),
       string_field(member, "role") + (&member == find_leader(group) ? " (leader)" : ""),
       // A match index of 0 means "unknown" until the member has responded to this leader.
       knows_progress && (bool_field(member, "is_active") || int_field(member, "match") != 0)
         ? std::to_string(int_field(member, "match"))
         : "-",
       !knows_progress                   ? "-"
       : bool_field(member, "is_active") ? "yes"
                                         : "no"});
  return "configuration " + std::to_string(int_field(group, "configuration"))
         + (bool_field(group, "is_joint") ? ", joint" : "") + '\n' + table.text();
}

/// The warning for a list of members that doesn't come from the leader.
std::string stale_members_warning(const json& group) {
  const auto fault = string_field(group, "fault");
  return "no leader answers; this list comes from node " + std::to_string(int_field(group, "node"))
         + (fault.empty() ? "" : ", which says '" + fault + "',") + " and may be out of date";
}

json membership_change(const cluster_options& options, const char* kind) {
  if (options.member.empty())
    return {{"kind", kind}, {"node", options.node}};
  const auto member = member_address::parse(options.member);
  if (!member)
    throw failure{2, member.reason().what};
  return {{"kind", kind}, {"node", member->id}, {"address", to_string(member->address)}};
}

/// Whether the change adds a voter that the group already has. That is normal with --join-at, where
/// a node adds itself.
bool is_already_added(const json& group, const json& change) {
  const auto& members = array_field(group, "members");
  return string_field(change, "kind") == "add"
         && std::any_of(members.begin(), members.end(), [&](const json& member) {
              return int_field(member, "node") == int_field(change, "node")
                     && string_field(member, "address") == string_field(change, "address")
                     && (string_field(member, "role") == "voter"
                         || string_field(member, "role") == "staging");
            });
}

} // namespace

int run_members(const cluster_options& options) {
  auto client = options.make_client();
  auto response = value_or_throw(client.get(options.group_path()));
  if (const auto* leader = find_leader(response.fields);
      leader != nullptr && !is_from_leader(response.fields))
    if (const auto address = caucus::parse_endpoint(string_field(*leader, "address")))
      if (auto from_leader = client.get_from(*address, options.group_path());
          from_leader && is_from_leader(from_leader->fields))
        response = *std::move(from_leader);
  if (!is_from_leader(response.fields))
    std::cerr << "caucus: " << caucus::printable(stale_members_warning(response.fields)) << '\n';
  std::cout << (options.as_json ? caucus::printable_json(response.text) + "\n"
                                : format_members(response.fields));
  return 0;
}

int run_membership_change(const cluster_options& options, const char* kind) {
  json body{{"changes", json::array({membership_change(options, kind)})}};
  if (options.expected_configuration)
    body["expected_configuration"] = *options.expected_configuration;
  auto client = options.make_client();
  caucus::result<node_response> outcome{caucus::error{}};
  serving::change_patiently(std::chrono::milliseconds{options.timeout_ms}, [&] {
    outcome = client.post(options.group_path() + "/members", body);
    return outcome ? caucus::errc::none : outcome.reason().code;
  });
  if (!outcome && outcome.reason().code == caucus::errc::invalid_change)
    if (auto group = client.get(options.group_path());
        group && is_already_added(group->fields, body["changes"][0]))
      outcome = std::move(group);
  const auto response = value_or_throw(std::move(outcome));
  if (options.as_json)
    std::cout << caucus::printable_json(response.text) << '\n';
  else
    std::cout << "configuration " << int_field(response.fields, "configuration") << '\n';
  return 0;
}

int run_transfer(const cluster_options& options) {
  auto client = options.make_client();
  const auto response =
    value_or_throw(client.post(options.group_path() + "/transfer", {{"to", options.node}}));
  if (options.as_json)
    std::cout << caucus::printable_json(response.text) << '\n';
  else
    std::cout << "leader " << int_field(response.fields, "leader") << " term "
              << int_field(response.fields, "term") << '\n';
  return 0;
}

int run_step_down(const cluster_options& options) {
  auto client = options.make_client();
  const auto response =
    value_or_throw(client.post(options.group_path() + "/step-down", json::object()));
  if (options.as_json)
    std::cout << caucus::printable_json(response.text) << '\n';
  else
    std::cout << "stepped down in term " << int_field(response.fields, "term") << '\n';
  return 0;
}

} // namespace caucus_tool
