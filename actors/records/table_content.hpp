#pragma once

#include "actors/records/record.hpp"
#include "caucus/snapshot.hpp"
#include "persistence/database/empty_ranges.hpp"

#include <functional>
#include <map>

namespace caucus::records {

/// Recent changes in memory, over the records in the database. Reading throws `disk_failure`.
struct table_content {
  using value = std::optional<std::string>;
  using visitor = persistence::record_visitor;
  struct change {
    value content;             ///< Nothing: the key is erased.
    bool may_be_stored = true; ///< The database may have an older value.
  };
  using change_map = std::map<std::string, change, std::less<>>;

  change_map changes;
  std::shared_ptr<const persistence::table_reader> stored{}; ///< Null: there are only changes.
  /// Left out of snapshots. The database may still have these keys.
  persistence::key_ranges discarded{};

  [[nodiscard]] value find(std::string_view key) const;
  /// Ignores the changes.
  [[nodiscard]] value find_stored(std::string_view key) const;
  /// Visits the keys [from, end). Skips the `known` ranges, and adds those that it finds.
  void scan(std::string_view from, std::string_view end, const visitor& visit,
            persistence::empty_ranges* known = nullptr) const;
  /// Equal keys and values give equal bytes, wherever the records are.
  result<void> write(snapshot_sink& into) const;
};

/// Reads the next part of what `table_content::write` has written. Leaves `records` empty behind
/// the last one.
result<void> read_chunk(snapshot_source& from, std::string& records);

} // namespace caucus::records
