#pragma once

#include "persistence/database/record_bytes.hpp"
#include "raft/entry.hpp"

namespace caucus::persistence {

/// What only a scan of a whole table would show otherwise.
struct table_summary {
  uint64_t size = 0;
  uint64_t bytes = 0;
  uint64_t digest = 0;
  uint64_t garbage_bytes = 0; ///< What the database still has of erased records, about.
};

/// A shard's state after one entry, as the database has it (docs/internals/database.md).
struct saved_state {
  raft::entry_id last;
  int64_t wall_ns = 0; ///< Of that entry.
  table_summary summary{};
  uint64_t large_actors = 0;
  key_ranges discarded{}; ///< The table may still have these keys, but the state doesn't.
  std::string front{};    ///< What its snapshot has before the records.
  std::shared_ptr<database_table> table{};

  /// `version_mismatch` if a newer release has written it.
  static result<saved_state> decode(saved_table from);
  [[nodiscard]] std::string encode_head() const;

  /// Of its snapshot, about.
  [[nodiscard]] uint64_t bytes() const noexcept { return front.size() + summary.bytes; }
  /// Writes the content of its snapshot.
  result<void> write(const byte_sink& into) const;
  /// Reads all of it.
  result<void> verify() const;
};

} // namespace caucus::persistence
