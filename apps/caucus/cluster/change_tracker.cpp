#include "apps/caucus/cluster/change_tracker.hpp"

#include <algorithm>
#include <utility>

namespace caucus_tool {

namespace {

/// With more groups than this, the initial leaders aren't printed. `caucus groups` lists them.
constexpr size_t initial_leaders_max = 20;

std::string first_problem(const json& node) {
  for (const auto& problem : array_field(node, "problems"))
    if (problem.is_string())
      return ": " + problem.get<std::string>();
  return "";
}

} // namespace

std::vector<std::string> change_tracker::update_nodes(const json& status) {
  const bool is_first = nodes_.empty();
  std::vector<std::string> changes;
  std::map<int64_t, std::string> states;
  for (const auto& node : array_field(status, "nodes")) {
    const auto id = int_field(node, "node");
    const auto state = string_field(node, "state");
    states[id] = state;
    const auto known = nodes_.find(id);
    auto text = "node " + std::to_string(id) + " is ";
    if (known == nodes_.end() && !is_first)
      changes.push_back(text.append("new, at ").append(string_field(node, "address")).append(", ")
                        + state);
    else if (is_first ? state != "ready" : known->second != state)
      changes.push_back(text.append(state) + first_problem(node));
  }
  for (const auto& [id, state] : nodes_)
    if (!states.contains(id))
      changes.push_back("node " + std::to_string(id) + " belongs to the cluster no more");
  nodes_ = std::move(states);
  return changes;
}

std::vector<std::string> change_tracker::update_groups(const json& groups) {
  const bool is_first = !std::exchange(has_groups_, true);
  const bool should_report = !is_first || groups.size() <= initial_leaders_max;
  std::vector<std::string> changes;
  for (const auto& group : groups) {
    const auto name = string_field(group, "group");
    const leadership now{int_field(group, "term"), int_field(group, "leader")};
    const auto [known, is_new] = groups_.try_emplace(name, now);
    auto& before = known->second;
    const bool is_same =
      now.leader == before.leader && (now.term == before.term || now.leader == 0);
    if (!is_new && (now.term < before.term || is_same)) {
      before.term = std::max(before.term, now.term);
      continue;
    }
    before = now;
    if (should_report)
      changes.push_back("group " + name + "  term " + std::to_string(now.term) + "  leader "
                        + (now.leader != 0 ? std::to_string(now.leader) : "none"));
  }
  return changes;
}

} // namespace caucus_tool
