#include "actors/admin/health/voter_troubles.hpp"

#include "actors/admin/health/sentences.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Nodes of which the same can be said.
struct alike {
  voter_trouble trouble = voter_trouble::none;
  std::string detail;
  std::vector<node_id> nodes;
};

/// Those with the same trouble and detail together, in the order in which people are told.
template <class Detail>
std::vector<alike> sort_out(const voter_states& all, const std::vector<node_id>& nodes,
                            Detail&& detail_of) {
  std::vector<alike> sorted;
  for (const auto id : nodes) {
    const auto& state = all.at(id);
    auto detail = detail_of(state);
    const auto same = std::find_if(sorted.begin(), sorted.end(), [&](const alike& x) {
      return x.trouble == state.trouble && x.detail == detail;
    });
    if (same != sorted.end())
      same->nodes.push_back(id);
    else
      sorted.push_back({state.trouble, std::move(detail), {id}});
  }
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const alike& a, const alike& b) { return a.trouble < b.trouble; });
  return sorted;
}

/// What the node's error says, without its code and without advice.
std::string cause_of(const std::string& reason) {
  constexpr std::string_view code = "machine_failed: ";
  auto text = reason.substr(reason.starts_with(code) ? code.size() : 0);
  text.resize(std::min(text.size(), text.find(" (to leave out")));
  return in_short(std::move(text));
}

std::string describe(const alike& x) {
  const auto who = name_nodes(x.nodes);
  const auto does = [&](const std::string& one, const std::string& many) {
    return who + " " + (x.nodes.size() == 1 ? one : many);
  };
  switch (x.trouble) {
    case voter_trouble::silent:
      return x.detail.empty() ? does("is silent", "are silent")
                              : does("has", "have") + " been silent for " + x.detail;
    case voter_trouble::mute:
      return does("is connected but doesn't answer", "are connected but don't answer");
    case voter_trouble::unheard: return does("doesn't", "don't") + " answer the leader";
    case voter_trouble::cut_off: return does("doesn't", "don't") + " reach the leader";
    case voter_trouble::full: return does("has a full disk", "have full disks");
    case voter_trouble::voteless:
      return does("has lost its data and has", "have lost their data and have") + " no vote yet";
    case voter_trouble::absent: return does("hasn't", "haven't") + " opened the group";
    case voter_trouble::unplaced: return does("has", "have") + " no replica of the group yet";
    case voter_trouble::refused: return who + " and this one refuse each other: " + x.detail;
    case voter_trouble::stopped: return "the group has stopped on " + who + ": " + x.detail;
    case voter_trouble::none: break;
  }
  return does("is well", "are well");
}

/// `last`: as in `remedies_for`.
std::string remedy_for(const alike& x, std::string_view last) {
  const auto who = name_nodes(x.nodes, last);
  switch (x.trouble) {
    case voter_trouble::silent: return "start " + who + " again";
    case voter_trouble::mute: return "restart " + who + " if its log doesn't say what it waits for";
    case voter_trouble::unheard:
    case voter_trouble::cut_off: return "check the network of " + who;
    case voter_trouble::full: return "make room on the disk of " + who;
    case voter_trouble::voteless:
      return "go on without the data of " + who
             + " (see docs/how-to/replace-a-disk.md, also if the old one is still there)";
    case voter_trouble::absent: return "start a program on " + who + " that opens the group";
    case voter_trouble::unplaced:
      return "check in 'caucus status' that " + who
             + " can reach a majority of the catalog's voters";
    case voter_trouble::refused: return "look for peer_refused in the log of " + who;
    case voter_trouble::stopped:
      return x.detail.empty() ? "remove the cause and restart " + who
                              : "start a corrected program on " + who
                                  + ", or leave out the command: see docs/how-to/repair-a-group.md";
    case voter_trouble::none: break;
  }
  return "wait";
}

} // namespace

std::string describe_troubles(const voter_states& all, const std::vector<node_id>& nodes,
                              int64_t now_ms) {
  const auto detail_of = [now_ms](const voter_state& x) {
    if (x.trouble == voter_trouble::silent)
      return x.since_ms > 0 ? how_long(now_ms - x.since_ms) : std::string{};
    return cause_of(x.reason);
  };
  std::string text;
  for (const auto& x : sort_out(all, nodes, detail_of))
    text += (text.empty() ? "" : ", ") + describe(x);
  return text;
}

std::string remedies_for(const voter_states& all, const std::vector<node_id>& nodes,
                         std::string_view last) {
  // A command that makes a machine throw does so wherever and whenever it is executed.
  const auto detail_of = [](const voter_state& x) {
    const bool has_thrown = x.reason.find("the state machine threw") != std::string::npos;
    return std::string{x.trouble == voter_trouble::stopped && has_thrown ? "threw" : ""};
  };
  std::string text;
  for (const auto& x : sort_out(all, nodes, detail_of))
    text += (text.empty() ? "" : ", " + std::string{last} + " ") + remedy_for(x, last);
  return text;
}

} // namespace caucus
