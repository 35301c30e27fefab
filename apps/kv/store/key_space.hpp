#pragma once

#include "apps/kv/store/history.hpp"
#include "apps/kv/store/interval.hpp"
#include "apps/kv/store/range_query.hpp"

#include <map>

namespace kv {

/// Each record is stored once: what a change has made is what the next one replaced, or what the
/// key holds now.
struct stored_change {
  std::string key; ///< Empty if `before` has it.
  record_ptr before;
};
struct stored_revision {
  int64_t revision = 0;
  int64_t time_ms = 0;
  std::vector<stored_change> changes;
};
struct stored_keys {
  std::vector<record_ptr> records; ///< By their keys.
  std::vector<stored_revision> history;
  int64_t revision = 1;
  int64_t compacted = 0;
};

struct history_limits {
  int64_t oldest_ms = INT64_MIN; ///< By the log's time.
  uint64_t bytes_max = UINT64_MAX;
  /// A revision's age counts from when it was superseded, not from when it was made.
  bool ages_once_superseded = false;
  int freed_max = 16; ///< Revisions. A command makes only one, so the history shrinks.
  /// Forgotten revisions that were made at this time or later stay in `recently_forgotten`.
  int64_t recent_ms = INT64_MAX;
};

/// All keys, as they are and as they were back to the revision of the last compaction. A command
/// puts and deletes any number of keys, then calls `commit`, which makes one revision of them. A
/// copy takes milliseconds, whatever the number of keys.
class key_space {
public:
  key_space() = default;
  explicit key_space(stored_keys from);
  [[nodiscard]] stored_keys parts() const;

  /// Of the newest change, that of a command which hasn't called `commit` yet included. A new store
  /// has 1.
  [[nodiscard]] int64_t revision() const noexcept {
    return revision_ + (uncommitted_.empty() ? 0 : 1);
  }
  /// The oldest revision that can be read.
  [[nodiscard]] int64_t compacted() const noexcept { return compacted_; }
  [[nodiscard]] size_t size() const noexcept { return keys_.size(); }
  /// Of keys and values, about as much memory as they take.
  [[nodiscard]] uint64_t bytes() const noexcept { return bytes_; }
  /// The same for what only the history still has.
  [[nodiscard]] uint64_t history_bytes() const noexcept { return history_bytes_; }

  /// None if there is no such key.
  [[nodiscard]] record_ptr find(const std::string& key) const;
  /// Refused if its records have more than `bytes_max`. A page in the order of the keys takes as
  /// long wherever it begins.
  [[nodiscard]] range_answer range(const range_query& query, uint64_t bytes_max = UINT64_MAX) const;
  /// By their keys.
  [[nodiscard]] std::vector<record_ptr> all_in(const interval& keys) const;
  /// Why a revision can't be read; 0 or less is the newest.
  [[nodiscard]] fault check_revision(int64_t revision) const noexcept;
  /// What revisions from `compacted()` on have changed. Older ones may be there as well.
  [[nodiscard]] const history& changes() const noexcept { return history_; }
  /// The revisions just before `changes()`, for open watches that haven't read them yet. They are
  /// no part of the replicated state: snapshots lack them, and no command depends on them.
  [[nodiscard]] const history& recently_forgotten() const noexcept { return recently_forgotten_; }
  /// Whether the history has compacted revisions that `forget` hasn't freed yet.
  [[nodiscard]] bool has_garbage() const {
    return !history_.empty() && history_.begin()->first < compacted_;
  }

  /// @returns what the key held before.
  record_ptr put(std::string key, std::string value, int64_t lease);
  /// @returns what they held, by their keys.
  std::vector<record_ptr> erase(const interval& keys);
  /// Makes a revision of what has changed since the last call, if anything has.
  void commit(int64_t time_ms);

  /// Goes on above all revisions that another store with the same past can have reached by now, and
  /// compacts all before. For a store that was restored.
  /// `may_have_changed`: since then, so that its last change doesn't tell the backup's age.
  void skip_revisions(int64_t time_ms, bool may_have_changed);

  /// What had been replaced or deleted by that revision can't be read any more. `forget` frees it.
  fault compact(int64_t revision);
  /// Frees what is compacted, and compacts what is beyond the limits: a few revisions a call, so
  /// that no command takes long.
  /// @returns whether there is more to free.
  bool forget(const history_limits& limits);

private:
  /// What keys held at some revision, if they have changed since. None: the key didn't exist.
  using old_records = std::map<std::string_view, record_ptr>;

  [[nodiscard]] old_records changed_since(const interval& keys, int64_t revision) const;
  [[nodiscard]] int64_t count(const interval& keys, const old_records& changed) const;
  /// Calls `take` with each record in the order of the keys, until it returns false.
  template <class Take>
  void scan(const interval& keys, const old_records& changed, const Take& take) const;

  caucus::shared_map<std::string, record_ptr> keys_;
  history history_;
  history recently_forgotten_;
  std::vector<change> uncommitted_;
  int64_t revision_ = 1;
  int64_t compacted_ = 0;
  uint64_t bytes_ = 0;
  uint64_t history_bytes_ = 0;
};

} // namespace kv
