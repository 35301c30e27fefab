#pragma once

// The entries in which a shard's leader logs what commands have done (ADR 0079). The bytes are in
// docs/internals/typed-values.md.

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command outcome{43}; ///< `outcome_entry`

} // namespace caucus::commands

namespace caucus::outcomes {

/// An outcome, or a part of one that is larger than an entry may be.
struct outcome_entry {
  static constexpr size_t head_bytes = own_prefix.size() + 2 + 2 * sizeof(uint64_t);

  /// It counts only directly behind the entry with this id. No entry has the id 0, so such an
  /// outcome only makes a session answer.
  uint64_t predecessor = 0;
  uint64_t id = 0;
  bool is_first_part = true;
  bool is_last_part = true;
  std::string_view content{};

  /// Nothing for any other command.
  static std::optional<outcome_entry> parse(std::string_view payload);
  [[nodiscard]] shared_bytes encode() const;
};

/// How far a replica has followed the outcomes. It is part of the replicated state.
struct outcome_chain {
  uint64_t last = 0;   ///< The id of the last entry that has counted. 0 before the first.
  std::string parts{}; ///< The beginning of an outcome whose last part is still missing.

  /// Follows an entry that counts. Returns the whole outcome at its last part; that refers to the
  /// entry, or to `joined`.
  std::optional<std::string_view> add(const outcome_entry& next, std::string& joined);
};

} // namespace caucus::outcomes
