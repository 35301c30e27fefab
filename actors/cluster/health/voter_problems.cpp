#include "actors/cluster/health/voter_problems.hpp"

#include "actors/cluster/health/sentences.hpp"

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

bool is_any_problem(voter_problem x, std::initializer_list<voter_problem> all) {
  return std::ranges::find(all, x) != all.end();
}

std::string describe_affected(const problem_nodes& affected) {
  const auto subject = format_nodes(affected.nodes);
  const auto with_verb = [&](const std::string& one, const std::string& many) {
    return subject + " " + (affected.nodes.size() == 1 ? one : many);
  };
  switch (affected.problem) {
    case voter_problem::disconnected:
      return affected.detail.empty()
               ? with_verb("is silent", "are silent")
               : with_verb("has", "have") + " been silent for " + affected.detail;
    case voter_problem::unseen: return with_verb("isn't", "aren't") + " connected to this node";
    case voter_problem::unresponsive:
      return with_verb("is connected but doesn't answer", "are connected but don't answer");
    case voter_problem::inactive_at_leader:
      return with_verb("doesn't", "don't") + " answer the leader";
    case voter_problem::cut_off: return with_verb("doesn't", "don't") + " reach the leader";
    case voter_problem::disk_full: return with_verb("has a full disk", "have full disks");
    case voter_problem::lost_data:
      return with_verb("has lost its data and has", "have lost their data and have")
             + " no vote yet";
    case voter_problem::no_room:
      return with_verb("has", "have") + " no room on the disk for snapshots or the database";
    case voter_problem::no_room_to_catch_up:
      return with_verb("has", "have") + " no room on the disk to catch up";
    case voter_problem::repairing:
      return with_verb("is getting its", "are getting their") + " data again, and can't vote yet";
    case voter_problem::behind: return with_verb("is", "are") + " catching up";
    case voter_problem::lost_state:
      return affected.detail.empty()
               ? with_verb("has", "have") + " no readable snapshot"
               : with_verb("waits", "wait") + " for a snapshot, because " + affected.detail;
    case voter_problem::state_differs: return "on " + subject + ", " + affected.detail;
    case voter_problem::replaying: return with_verb("is", "are") + " still loading the state";
    case voter_problem::handler_stuck:
      return "the state machine on " + subject + " has been busy for " + affected.detail;
    case voter_problem::stopping: return with_verb("is", "are") + " stopping";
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

/// `$` stands for the nodes.
std::string_view remedy_for_fault(const replica_fault& fault) {
  // A restart doesn't help, because the same command throws again on every node.
  if (fault.is_of_command)
    return "start a corrected program on $, or leave out the command: see "
           "docs/how-to/repair-a-group.md";
  switch (fault.code) {
    case errc::no_space: return "make room on the disk of $";
    case errc::io_failed: return "check the disk of $, and restart it unless the replica recovers";
    case errc::history_differs:
      return "keep a copy of the data directory of $, and then start it with an empty one: see "
             "docs/how-to/replace-a-disk.md";
    case errc::wal_corrupt: return "repair the replica on $: see docs/how-to/repair-a-group.md";
    default: return "remove the cause and restart $";
  }
}

std::string_view remedy_for(const voter_state& state) {
  switch (state.problem) {
    case voter_problem::disconnected: return "start $ again";
    case voter_problem::unresponsive: return "restart $ if its log doesn't say what it waits for";
    case voter_problem::unseen:
    case voter_problem::inactive_at_leader:
    case voter_problem::cut_off: return "check the network of $";
    case voter_problem::disk_full:
    case voter_problem::no_room:
    case voter_problem::no_room_to_catch_up: return "make room on the disk of $";
    case voter_problem::lost_data:
      return "go on without the data of $ (see docs/how-to/replace-a-disk.md, also if the old one "
             "is still there)";
    case voter_problem::repairing:
    case voter_problem::behind:
    case voter_problem::replaying: return "wait for $ to catch up";
    case voter_problem::lost_state:
      return "wait until another member has sent a snapshot to $ (if none has one, see "
             "docs/how-to/repair-a-group.md)";
    case voter_problem::handler_stuck: return "find out what the handler on $ waits for";
    case voter_problem::state_differs:
      return "correct the handler, and choose between the states of $ with 'caucus keep-state' "
             "(see docs/how-to/repair-a-group.md)";
    case voter_problem::group_not_open: return "start a program on $ that opens the group";
    case voter_problem::replica_missing:
      return "check in 'caucus status' that $ can reach a majority of the catalog's voters";
    case voter_problem::refused: return "look for peer_refused in the log of $";
    case voter_problem::stopping: return "wait for $ to be back";
    case voter_problem::stopped: return remedy_for_fault(state.fault);
    case voter_problem::none: break;
  }
  return "wait for $";
}

std::string_view code_of_fault(const replica_fault& fault) {
  switch (fault.code) {
    case errc::no_space: return "no_room_for_files";
    case errc::io_failed: return "io_failed";
    case errc::history_differs: return "history_differs";
    case errc::wal_corrupt: return "log_damaged";
    default: return fault.is_of_command ? "handler_failed" : "replica_stopped";
  }
}

} // namespace

bool voter_state::acknowledges() const {
  return executes() || problem == voter_problem::handler_stuck;
}

bool voter_state::executes() const {
  using enum voter_problem;
  return is_any_problem(problem, {none, unseen, no_room, replaying, state_differs, stopping});
}

bool voter_state::has_log() const {
  using enum voter_problem;
  if (problem == stopped)
    return !is_empty && fault.code != errc::wal_corrupt && fault.code != errc::history_differs;
  return !is_any_problem(problem, {disconnected, unseen, unresponsive, lost_data, repairing,
                                   group_not_open, replica_missing, refused, stopping});
}

bool voter_state::has_state() const {
  using enum voter_problem;
  return has_log() && !is_any_problem(problem, {lost_state, no_room_to_catch_up});
}

bool voter_state::is_catching_up() const {
  using enum voter_problem;
  return is_any_problem(problem, {behind, repairing, replaying});
}

std::string_view voter_state::code() const {
  using enum voter_problem;
  switch (problem) {
    case disconnected:
    case unseen: return "node_disconnected";
    case unresponsive: return "node_unresponsive";
    case inactive_at_leader:
    case cut_off: return "cut_off_from_leader";
    case disk_full: return "disk_full";
    case no_room:
    case no_room_to_catch_up: return "no_room_for_files";
    case lost_data: return "data_lost";
    case repairing: return "repairing";
    case behind: return "catching_up";
    case lost_state: return "state_missing";
    case replaying: return "loading_state";
    case handler_stuck: return "handler_stuck";
    case state_differs: return "state_differs";
    case group_not_open: return "not_open";
    case replica_missing: return "replica_missing";
    case refused: return "node_refused";
    case stopping: return "node_stopping";
    case stopped: return code_of_fault(fault);
    case none: break;
  }
  return "";
}

std::string describe_problems(const voter_states& states, const std::vector<node_id>& nodes,
                              int64_t now_ms) {
  const auto detail_of = [now_ms](const voter_state& state) {
    if (state.problem == voter_problem::disconnected
        || state.problem == voter_problem::handler_stuck)
      return state.since_ms > 0 ? format_duration(now_ms - state.since_ms) : std::string{};
    return to_short_line(state.problem == voter_problem::stopped ? state.fault.text : state.reason);
  };
  std::string text;
  for (const auto& affected : group_by_problem(states, nodes, detail_of))
    text += (text.empty() ? "" : ", ") + describe_affected(affected);
  return text;
}

std::string remedies_for(const voter_states& states, const std::vector<node_id>& nodes,
                         std::string_view conjunction) {
  std::vector<std::pair<std::string_view, std::vector<node_id>>> remedies;
  const auto no_detail = [](const voter_state&) { return std::string{}; };
  for (const auto& affected : group_by_problem(states, nodes, no_detail))
    for (const auto id : affected.nodes) {
      const auto remedy = remedy_for(states.at(id));
      auto known = std::ranges::find_if(remedies, [&](auto& x) { return x.first == remedy; });
      if (known == remedies.end())
        known = remedies.insert(known, {remedy, {}});
      known->second.push_back(id);
    }
  std::string text;
  for (const auto& [remedy, subjects] : remedies)
    text += (text.empty() ? "" : ", " + std::string{conjunction} + " ")
            + std::string{remedy}.replace(remedy.find('$'), 1, format_nodes(subjects, conjunction));
  return text;
}

} // namespace caucus
