#include "actors/upgrades/upgrade_rule.hpp"

namespace caucus::upgrades {

namespace {

/// "node 1 and node 2 run", with the verb's form that fits; empty if no node does.
template <class F>
std::string nodes_that(std::span<const node_program> nodes, const F& fits, const char* one,
                       const char* several) {
  std::string text;
  size_t count = 0;
  for (const auto& x : nodes)
    if (fits(x))
      text += (count++ == 0 ? "" : ", ") + std::to_string(x.node);
  return count == 0 ? "" : count == 1 ? "node " + text + one : "nodes " + text + several;
}

std::string describe_missing(std::span<const node_program> nodes) {
  const auto silent = nodes_that(
    nodes, [](const node_program& x) { return !x.has_answered; },
    " is silent: start it, or remove it", " are silent: start them, or remove them");
  return !silent.empty() ? silent
                         : nodes_that(
                           nodes, [](const node_program& x) { return x.program == nullptr; },
                           " has replicas that its program doesn't open, or hasn't replayed",
                           " have replicas that their programs don't open, or haven't replayed");
}

/// Empty if all programs that are known are the same.
std::string describe_difference(const version_record& agreed, std::span<const node_program> nodes) {
  const program_schema* first = nullptr;
  bool do_differ = false;
  for (const auto& x : nodes)
    if (x.program != nullptr) {
      first = first != nullptr ? first : x.program;
      do_differ = do_differ || *x.program != *first;
    }
  const auto is_outdated = [&](const node_program& x) {
    return x.program != nullptr && !why_older(*x.program, agreed).empty();
  };
  if (std::ranges::any_of(nodes, is_outdated))
    return nodes_that(nodes, is_outdated, " runs an outdated program: start the new one",
                      " run an outdated program: start the new one");
  if (!do_differ)
    return {};
  const auto old = nodes_that(
    nodes, [&](const node_program& x) { return x.program && *x.program == agreed.program; },
    " still runs the old program", " still run the old program");
  return old.empty() ? "the nodes run different new programs: start the same one on all" : old;
}

} // namespace

upgrade_verdict decide_upgrade(const version_record& agreed, std::span<const node_program> nodes,
                               bool is_deferred) {
  const auto missing = describe_missing(nodes);
  if (agreed.serial == 0) {
    if (!missing.empty() || nodes.empty())
      return {.obstacle = missing, .is_certain = false};
    auto common = *nodes.front().program;
    for (const auto& x : nodes)
      common = common_part(common, *x.program);
    return {.next = successor(agreed, std::move(common))};
  }
  if (auto difference = describe_difference(agreed, nodes); !difference.empty())
    return {.obstacle = std::move(difference), .has_older_node = true};
  const auto is_new = [&](const node_program& x) {
    return x.program != nullptr && *x.program != agreed.program;
  };
  if (std::ranges::none_of(nodes, is_new))
    return {};
  if (!missing.empty())
    return {.obstacle = missing, .is_certain = is_deferred};
  if (is_deferred)
    return {.obstacle = "the option defer-upgrades is set: 'caucus upgrade' switches"};
  return {.next = successor(agreed, *nodes.front().program)};
}

} // namespace caucus::upgrades
