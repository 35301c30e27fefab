#pragma once

#include "actors/tables/sorted_run.hpp"
#include "caucus/snapshot.hpp"

#include <functional>
#include <map>
#include <unordered_map>

namespace caucus::tables {

/// Lets a map of strings be searched with a view.
struct key_hash : std::hash<std::string_view> {
  using is_transparent = void;
};

/// What a table has at one moment. A copy shares the runs, and stays as it is.
struct table_content {
  /// The newest changes. No value: the key is erased. Not sorted, because a tree costs each command
  /// a dozen cache misses, and only merges need the order.
  std::unordered_map<std::string, std::optional<std::string>, key_hash, std::equal_to<>> changes;
  /// The same for the keys from `first_ordered_key` on.
  std::map<std::string, std::optional<std::string>, std::less<>> ordered_changes;
  std::vector<run_ptr> runs; ///< The oldest and largest first.

  /// Visits the newest record of each key that isn't below `from`, also if it says "erased", until
  /// `visit` returns false. Runs before `first_run` are left out.
  void merge(std::string_view from, size_t first_run,
             const std::function<bool(const record&)>& visit) const;
  /// Equal keys and values give equal bytes, wherever the records are.
  result<void> write(snapshot_sink& into) const;
};

/// A sorted map of byte strings that may be larger than memory: a small log-structured merge tree.
/// It is a part of a machine's state, so the group's log and snapshots make it durable (ADR 0038).
/// Reading throws `disk_failure`.
class record_table {
public:
  using value = std::optional<std::string>;
  using record_visitor = std::function<void(const record&)>;

  /// Without a scratch space all records stay in memory. A table that `may_stay_small` takes its
  /// share of the memory only when it grows, so thousands of such tables don't starve the others.
  explicit record_table(std::shared_ptr<scratch_space> space, bool may_stay_small = false);
  ~record_table();
  record_table(const record_table&) = delete;
  record_table& operator=(const record_table&) = delete;

  [[nodiscard]] value find(std::string_view key) const;
  /// Sets or erases a key. `before` must be what `find` gives for it.
  void replace(std::string_view key, const value& before, value after);
  /// Visits the keys from `from` on, with their values, until `visit` returns false.
  void scan(std::string_view from,
            const std::function<bool(std::string_view, std::string_view)>& visit) const;

  /// The same for the keys with a prefix. It ends at the first other key, even an erased one.
  void scan_prefix(std::string_view prefix,
                   const std::function<bool(std::string_view, std::string_view)>& visit,
                   std::string_view from = {}) const;

  [[nodiscard]] const table_content& content() const noexcept { return content_; }
  /// Replaces all records by those that `table_content::write` has written, and shows
  /// each of them to `visit`.
  result<void> restore(snapshot_source& from, const record_visitor& visit = {});

  [[nodiscard]] uint64_t size() const noexcept { return size_; }
  [[nodiscard]] uint64_t digest() const noexcept { return digest_; }
  [[nodiscard]] uint64_t memory_bytes() const noexcept;
  [[nodiscard]] uint64_t file_bytes() const noexcept;

private:
  template <class Changes>
  void add_change(Changes& changes, std::string_view key, value after);
  /// Moves the changes into a run, together with the runs that aren't much larger.
  result<void> flush();
  void take_share();
  [[nodiscard]] bool may_be_in_runs(std::string_view key) const;

  std::shared_ptr<scratch_space> space_;
  bool has_share_ = false;
  table_content content_;
  uint64_t size_ = 0;
  uint64_t digest_ = 0;
  uint64_t changes_bytes_ = 0;   ///< Of memory, about.
  uint64_t unflushed_bytes_ = 0; ///< `changes_bytes_` when a flush has last failed.
  mutable std::string buffer_;
};

} // namespace caucus::tables
