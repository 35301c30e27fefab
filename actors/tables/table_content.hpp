#pragma once

#include "actors/tables/sorted_run.hpp"
#include "caucus/snapshot.hpp"

#include <functional>
#include <map>
#include <stop_token>
#include <unordered_map>

namespace caucus::tables {

/// Lets a map of strings be searched with a view.
struct key_hash : std::hash<std::string_view> {
  using is_transparent = void;
};

/// The key spaces `r` and `s` are derived from other records, and can differ between replicas. They
/// count towards neither the size nor the digest, so they can be changed without being read.
constexpr bool is_derived(std::string_view key) {
  return key.starts_with('r') || key.starts_with('s');
}

/// The members of `table_content::changes`, in order.
using change_order = std::map<std::string_view, const std::optional<std::string>*>;

/// What a table has at one moment. A copy shares the runs, and stays as it is.
struct table_content {
  /// The newest changes. No value: the key is erased. Not sorted, because a tree costs each command
  /// a dozen cache misses, and only merges need the order.
  std::unordered_map<std::string, std::optional<std::string>, key_hash, std::equal_to<>> changes;
  /// The same for the keys from `first_ordered_key` on.
  std::map<std::string, std::optional<std::string>, std::less<>> ordered_changes;
  std::vector<run_ptr> runs; ///< The oldest and largest first.
  /// The keys [first, second) are left out of new runs and of snapshots.
  std::map<std::string, std::string, std::less<>> discarded{};

  [[nodiscard]] bool is_discarded(std::string_view key) const;

  /// Visits the newest record of each key that isn't below `from`, also if it says "erased", until
  /// `visit` returns false. Runs before `first_run` are left out. `order` saves sorting.
  void merge(std::string_view from, size_t first_run,
             const std::function<bool(const record&)>& visit,
             const change_order* order = nullptr) const;
  /// Makes one run of the changes and the runs from `first_run` on. Fails if `stop` is requested.
  result<run_ptr> make_run(scratch_space* space, size_t first_run,
                           const std::stop_token& stop = {}) const;
  /// Equal keys and values give equal bytes, wherever the records are.
  result<void> write(snapshot_sink& into) const;
};

/// Reads the next part of what `table_content::write` has written. Leaves `records` empty behind
/// the last one.
result<void> read_chunk(snapshot_source& from, std::string& records);

} // namespace caucus::tables
