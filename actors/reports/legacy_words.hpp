#pragma once

// The only place where a decision reads the words of a text. Older releases send these texts in
// place of a code, and data directories have stored them. So none of them may ever change.

#include "actors/reports/replica_facts.hpp"

#include <charconv>
#include <string>
#include <string_view>

namespace caucus::legacy_words {

/// The fault in a group's page, which is all that a node below feature level 11 reports.
inline replica_fault read_fault(std::string_view text) {
  constexpr std::string_view of_machine = "machine_failed: ";
  replica_fault fault{
    .code = parse_errc(text.substr(0, text.find(':'))).value_or(errc::invariant_violated),
    .is_of_command = text.find("the state machine threw at") != std::string_view::npos};
  text.remove_prefix(text.starts_with(of_machine) ? of_machine.size() : 0);
  fault.text = text.substr(0, text.find(" (to leave out"));
  return fault;
}

/// Whether this is an older node's error for a path that it doesn't serve. Its code, `not_found`,
/// is also used for things that don't exist.
inline bool is_unknown_path(std::string_view message) {
  return message.starts_with("There is nothing at this path");
}

/// The detail of a leader's `transfer_failed` whose outcome is unknown. The message that carries it
/// takes only codes that mean "not executed".
inline constexpr std::string_view transfer_may_still_happen = "the target may still take over";

inline bool may_transfer_still_happen(std::string_view detail) {
  return detail == transfer_may_still_happen;
}

/// The stored origin of a cluster that a lone survivor began at this start of its node.
inline std::string origin_of_survivor(uint64_t start) {
  return "its own state (start " + std::to_string(start) + ")";
}

/// The start in the stored description of a founding by this survivor; 0 if it is another founding.
inline uint64_t read_start_of_survivor(std::string_view founding, node_id survivor) {
  const auto prefix = std::to_string(survivor.value()) + " from its own state (start ";
  uint64_t start = 0;
  if (founding.starts_with(prefix))
    std::from_chars(founding.data() + prefix.size(), founding.data() + founding.size(), start);
  return start;
}

} // namespace caucus::legacy_words
