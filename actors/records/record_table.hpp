#pragma once

#include "actors/records/read_cache.hpp"
#include "actors/records/record_space.hpp"
#include "actors/records/record_store.hpp"
#include "persistence/database/saved_states.hpp"

#include <unordered_map>

namespace caucus::records {

/// A replica's records, which may be larger than memory. It collects changes, and moves them to the
/// node's database when memory is short. Once it was saved there, changes move only with the next
/// `save`, so that a crash leaves a state between two entries (ADRs 0082, 0083). Writing throws
/// `disk_failure` too.
class record_table final : public record_store {
public:
  using record_visitor = std::function<void(const record&)>;

  /// Without a `space` all records stay in memory.
  explicit record_table(std::shared_ptr<record_space> space)
    : space_{std::move(space)}, share_{pool()}, reads_{pool()} {}

  [[nodiscard]] bool is_draft() const noexcept override { return false; }
  [[nodiscard]] value find(std::string_view key) const override;
  void replace(std::string_view key, const value& before, value after) override;
  void set_derived(std::string_view key, value after,
                   std::string_view /*similar_key*/ = {}) override {
    write(key, std::move(after), std::nullopt);
  }
  void discard(const std::string& from, std::string end) override;
  void erase_front(const std::string& prefix, record_list records) override;
  void scan_range(std::string_view from, std::string_view end,
                  const visitor& visit) const override {
    content_.scan(from, end, visit, &empty_ranges_);
  }
  void copy_range(const std::string& from, const std::string& end,
                  table_content& into) const override;

  /// All records as they are now.
  [[nodiscard]] std::unique_ptr<snapshot_view> take_view();
  /// Replaces all records by those that such a view has written, and shows each to `visit`. Of a
  /// `saved_source` it reads none.
  result<void> restore(snapshot_source& from, const record_visitor& visit = {});
  void clear();

  /// Whether a snapshot of it would be worth saving.
  [[nodiscard]] bool is_large() const noexcept;
  [[nodiscard]] bool is_saved() const noexcept { return is_saved_; }
  /// It is saved in a database that has failed. Its next `save` throws, and says why.
  [[nodiscard]] bool has_failed() const noexcept { return is_saved_ && !stored_->is_writable(); }
  /// It is saved, and has memory or disk space to give back. Cheap.
  [[nodiscard]] bool wants_saving() const noexcept {
    return is_saved_ && (share_.should_release() || has_full_batch() || has_much_garbage());
  }
  /// Makes the records, with the rest of the state from `describe`, the slot's state. That is
  /// durable after the database's next sync. Returns its size, or nothing if the disk is full.
  std::optional<uint64_t> save(persistence::state_slot& into,
                               const std::function<persistence::saved_state()>& describe);

  /// `wake` makes the owner call `release_memory`, and look at `wants_saving`.
  void set_waker(const memory_pool::waker& wake) {
    share_.set_waker(wake);
    reads_.set_waker(wake);
  }
  /// Does nothing unless the pool has asked for the table's memory.
  void release_memory();

  // These three leave out the derived records.
  [[nodiscard]] uint64_t size() const noexcept { return size_; }
  [[nodiscard]] uint64_t bytes() const noexcept { return bytes_; }
  [[nodiscard]] uint64_t digest() const noexcept { return digest_; }

  [[nodiscard]] uint64_t memory_bytes() const noexcept { return changes_bytes_ + reads_.bytes(); }
  [[nodiscard]] uint64_t file_bytes() const noexcept { return stored_ ? stored_->bytes() : 0; }

private:
  using change_map = table_content::change_map;

  [[nodiscard]] std::shared_ptr<memory_pool> pool() const {
    return space_ ? space_->memory : nullptr;
  }
  void count(std::string_view key, std::string_view content);
  void uncount(std::string_view key, std::string_view content);
  /// `bytes_before` has the key and its old value. It is 0 for a new key, and nothing if unknown.
  void write(std::string_view key, value after, std::optional<uint64_t> bytes_before);
  change_map::iterator add_change(std::string_view key, bool may_be_stored);
  change_map::iterator remove_change(change_map::iterator which);
  void after_change();
  [[nodiscard]] bool has_full_batch() const noexcept;
  [[nodiscard]] bool has_much_garbage() const noexcept;
  /// Answers the pool's request.
  void end_release(bool has_written);

  result<void> open_stored();
  /// Runs `step` unless the disk is known to be full. Returns whether it has succeeded.
  bool try_on_disk(const std::function<result<void>()>& step);
  /// Moves the changes to the database.
  result<void> flush();
  /// The database has all changes now.
  void drop_changes(bool keeps_values);
  result<void> adopt(const persistence::saved_state& state);
  result<void> reclaim();

  const std::shared_ptr<record_space> space_;
  memory_pool::share share_;
  mutable read_cache reads_;                            ///< Has no key that has a change.
  std::shared_ptr<persistence::database_table> stored_; ///< Null until memory has been short.
  table_content content_;
  /// The changes again, because a search of the tree costs a dozen cache misses.
  std::unordered_map<std::string_view, change_map::iterator> by_key_;
  mutable persistence::empty_ranges empty_ranges_;
  bool is_saved_ = false;
  uint64_t size_ = 0;
  uint64_t bytes_ = 0;
  uint64_t digest_ = 0;
  uint64_t changes_bytes_ = 0; ///< Of memory, about.
  uint64_t garbage_bytes_ = 0; ///< What the database still has of erased records, about.
};

} // namespace caucus::records
