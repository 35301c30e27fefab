#pragma once

#include "actors/upgrades/program.hpp"

namespace caucus::upgrades {

/// What a record means for the replicas of this program. The groups of a kind share one.
struct version_terms {
  version_record record{};
  uint64_t id = 0; ///< The record's fingerprint.
  version_scope scope{};
  bool limits_state = false; ///< The state has fields that the record's version lacks.
  /// A type of the state that this program can't write in the record's version, in words; or empty.
  std::string unwritable{};
  /// Ids of messages that the record has only in the spelling of the other version of CAF.
  std::set<uint32_t> respelled{};
  std::set<uint32_t> respelled_sent{}; ///< The same for the messages that this program sends.

  static version_terms of(version_record record, const program_schema& program,
                          const handler_table& table);

  /// Whether the group takes this message.
  [[nodiscard]] bool takes(uint32_t message) const {
    return record.serial == 0 || record.program.handlers.contains(message);
  }
  /// Whether these arguments have a type that is newer than the record. Programs of all versions
  /// from the record's on give the same answer.
  [[nodiscard]] bool are_newer(const handler_row& row, std::string_view arguments) const;
};

using terms_ptr = std::shared_ptr<const version_terms>;

} // namespace caucus::upgrades
