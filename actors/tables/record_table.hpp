#pragma once

#include "actors/tables/background_merge.hpp"
#include "actors/tables/empty_ranges.hpp"
#include "actors/tables/record_store.hpp"

namespace caucus::tables {

/// A replica's records, which may be larger than memory: a small log-structured merge tree. It is a
/// part of a machine's state, so the group's log and snapshots make it durable (ADR 0038).
class record_table final : public record_store {
public:
  using record_visitor = std::function<void(const record&)>;

  /// Without a scratch space all records stay in memory. A table that `may_stay_small` takes its
  /// share of the memory only when it grows, so thousands of such tables don't starve the others.
  explicit record_table(std::shared_ptr<scratch_space> space, bool may_stay_small = false);
  ~record_table() override;

  [[nodiscard]] bool is_draft() const noexcept override { return false; }
  [[nodiscard]] const table_content& content() const noexcept override { return content_; }
  [[nodiscard]] value find(std::string_view key) const override;
  void replace(std::string_view key, const value& before, value after) override;
  void set_derived(std::string_view key, value after,
                   std::string_view /*similar_key*/ = {}) override {
    write(key, std::move(after));
  }
  void discard(const std::string& from, std::string end) override {
    content_.discarded[from] = std::move(end);
  }
  void erase_front(const std::string& prefix, record_list records) override;
  void expect_scans() const override;
  void scan(std::string_view from, const visitor& visit) const override;
  void scan_prefix(std::string_view prefix, const visitor& visit,
                   std::string_view from = {}) const override;
  void scan_range(const std::string& from, const std::string& end,
                  const visitor& visit) const override;
  void copy_range(const std::string& from, const std::string& end,
                  table_content& into) const override;

  /// Whether `find` has lately had to wait for the disk. Only then is `read_ahead` worth its cost.
  [[nodiscard]] bool is_disk_bound() const noexcept { return quick_reads_needed_ != 0; }
  /// Begins to load a key that `find` will soon be asked for.
  void read_ahead(std::string_view key) const;

  /// Replaces all records by those that `table_content::write` has written, and shows
  /// each of them to `visit`.
  result<void> restore(snapshot_source& from, const record_visitor& visit = {});
  void clear();
  /// For an empty table: frees its files and its share of the memory, until it grows again.
  void release_share();

  [[nodiscard]] uint64_t size() const noexcept { return size_; }
  [[nodiscard]] uint64_t digest() const noexcept { return digest_; }
  [[nodiscard]] uint64_t memory_bytes() const noexcept;
  [[nodiscard]] uint64_t file_bytes() const noexcept;

private:
  void write(std::string_view key, value after);
  template <class Changes>
  void add_change(Changes& changes, std::string_view key, value after);
  /// Null if the key has no change.
  [[nodiscard]] const value* find_change(std::string_view key) const;
  [[nodiscard]] std::optional<record> find_in(const sorted_run& run, std::string_view key) const;
  /// Moves the changes into a run, together with the runs that aren't much larger. Leaves long
  /// merges to the background.
  result<void> flush();
  /// The position of the oldest run that should be merged with `bytes` of newer records. The runs
  /// from there on have at most `bytes_max` together.
  [[nodiscard]] size_t first_to_merge(uint64_t bytes, uint64_t bytes_max = UINT64_MAX) const;
  void continue_merging();
  void begin_merge();
  void finish_merge();
  void replace_runs(size_t first, size_t end, run_ptr merged);
  void take_share();
  /// The newest run that may have the key, or null.
  [[nodiscard]] const sorted_run* newest_run_for(std::string_view key) const;

  std::shared_ptr<scratch_space> space_;
  bool has_share_ = false;
  table_content content_;
  uint64_t size_ = 0;
  uint64_t digest_ = 0;
  uint64_t changes_bytes_ = 0;   ///< Of memory, about.
  uint64_t unflushed_bytes_ = 0; ///< `changes_bytes_` when a flush has last failed.
  std::unique_ptr<background_merge> merge_;
  std::future<void> closing_; ///< The files that the last merge has replaced.
  bool may_need_merge_ = false;
  uint64_t erased_bytes_ = 0;               ///< By `erase_front`, since all runs were last merged.
  mutable uint32_t quick_reads_needed_ = 0; ///< Until the table is no longer bound by the disk.
  mutable std::string buffer_;
  mutable empty_ranges empty_ranges_;
  mutable std::unique_ptr<change_order> order_; ///< Null unless scans are expected.
  mutable uint64_t writes_with_order_ = 0;      ///< Since they were last announced.
};

} // namespace caucus::tables
