#include "actors/admin/health/voter_problems.hpp"

#include "actors/admin/health/sentences.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Nodes that have the same problem and can share a phrase.
struct problem_nodes {
  voter_problem problem = voter_problem::none;
  std::string detail;
  std::vector<node_id> nodes;
};

/// Groups the nodes by problem and detail, in the order of `voter_problem`.
template <class Detail>
std::vector<problem_nodes> group_by_problem(const voter_states& states,
                                            const std::vector<node_id>& nodes, Detail&& detail_of) {
  std::vector<problem_nodes> sorted;
  for (const auto id : nodes) {
    const auto& state = states.at(id);
    auto detail = detail_of(state);
    const auto same = std::find_if(sorted.begin(), sorted.end(), [&](const problem_nodes& other) {
      return other.problem == state.problem && other.detail == detail;
    });
    if (same != sorted.end())
      same->nodes.push_back(id);
    else
      sorted.push_back({state.problem, std::move(detail), {id}});
  }
  std::stable_sort(
    sorted.begin(), sorted.end(),
    [](const problem_nodes& a, const problem_nodes& b) { return a.problem < b.problem; });
  return sorted;
}

/// Strips the error code and the advice from a replica's error text.
std::string cause_of(const std::string& reason) {
  constexpr std::string_view code = "machine_failed: ";
  auto text = reason.substr(reason.starts_with(code) ? code.size() : 0);
  text.resize(std::min(text.size(), text.find(" (to leave out")));
  return to_short_line(std::move(text));
}

std::string describe(const problem_nodes& affected) {
  const auto subject = format_nodes(affected.nodes);
  const auto with_verb = [&](const std::string& one, const std::string& many) {
    return subject + " " + (affected.nodes.size() == 1 ? one : many);
  };
  switch (affected.problem) {
    case voter_problem::disconnected:
      return affected.detail.empty()
               ? with_verb("is silent", "are silent")
               : with_verb("has", "have") + " been silent for " + affected.detail;
    case voter_problem::unresponsive:
      return with_verb("is connected but doesn't answer", "are connected but don't answer");
    case voter_problem::inactive_at_leader:
      return with_verb("doesn't", "don't") + " answer the leader";
    case voter_problem::cut_off: return with_verb("doesn't", "don't") + " reach the leader";
    case voter_problem::disk_full: return with_verb("has a full disk", "have full disks");
    case voter_problem::lost_data:
      return with_verb("has lost its data and has", "have lost their data and have")
             + " no vote yet";
    case voter_problem::lost_state: return with_verb("has", "have") + " no readable snapshot";
    case voter_problem::group_not_open: return with_verb("hasn't", "haven't") + " opened the group";
    case voter_problem::replica_missing:
      return with_verb("has", "have") + " no replica of the group yet";
    case voter_problem::refused:
      return subject + " and this one refuse each other: " + affected.detail;
    case voter_problem::stopped:
      return "the group has stopped on " + subject + ": " + affected.detail;
    case voter_problem::none: break;
  }
  return with_verb("is well", "are well");
}

/// `conjunction` is as in `remedies_for`.
std::string remedy_for(const problem_nodes& affected, std::string_view conjunction) {
  const auto subject = format_nodes(affected.nodes, conjunction);
  switch (affected.problem) {
    case voter_problem::disconnected: return "start " + subject + " again";
    case voter_problem::unresponsive:
      return "restart " + subject + " if its log doesn't say what it waits for";
    case voter_problem::inactive_at_leader:
    case voter_problem::cut_off: return "check the network of " + subject;
    case voter_problem::disk_full: return "make room on the disk of " + subject;
    case voter_problem::lost_data:
      return "go on without the data of " + subject
             + " (see docs/how-to/replace-a-disk.md, also if the old one is still there)";
    case voter_problem::lost_state:
      return "wait until another member has sent a snapshot to " + subject
             + " (if none has one, see docs/how-to/repair-a-group.md)";
    case voter_problem::group_not_open:
      return "start a program on " + subject + " that opens the group";
    case voter_problem::replica_missing:
      return "check in 'caucus status' that " + subject
             + " can reach a majority of the catalog's voters";
    case voter_problem::refused: return "look for peer_refused in the log of " + subject;
    case voter_problem::stopped:
      return affected.detail.empty()
               ? "remove the cause and restart " + subject
               : "start a corrected program on " + subject
                   + ", or leave out the command: see docs/how-to/repair-a-group.md";
    case voter_problem::none: break;
  }
  return "wait";
}

} // namespace

std::string describe_problems(const voter_states& states, const std::vector<node_id>& nodes,
                              int64_t now_ms) {
  const auto detail_of = [now_ms](const voter_state& state) {
    if (state.problem == voter_problem::disconnected)
      return state.since_ms > 0 ? format_duration(now_ms - state.since_ms) : std::string{};
    return cause_of(state.reason);
  };
  std::string text;
  for (const auto& affected : group_by_problem(states, nodes, detail_of))
    text += (text.empty() ? "" : ", ") + describe(affected);
  return text;
}

std::string remedies_for(const voter_states& states, const std::vector<node_id>& nodes,
                         std::string_view conjunction) {
  // A restart doesn't help after an exception, because the same command throws again on every node.
  // That case gets its own advice.
  const auto detail_of = [](const voter_state& state) {
    const bool has_thrown = state.reason.find("the state machine threw") != std::string::npos;
    return std::string{state.problem == voter_problem::stopped && has_thrown ? "threw" : ""};
  };
  std::string text;
  for (const auto& affected : group_by_problem(states, nodes, detail_of))
    text += (text.empty() ? "" : ", " + std::string{conjunction} + " ")
            + remedy_for(affected, conjunction);
  return text;
}

} // namespace caucus
