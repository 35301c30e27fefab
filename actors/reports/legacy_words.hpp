#pragma once

// The only place where a decision reads the words of a text. Older releases send these texts in
// place of a code, and data directories have stored them. So none of them may ever change.

#include "base/ids.hpp"

#include <charconv>
#include <string>
#include <string_view>

namespace caucus::legacy_words {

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
