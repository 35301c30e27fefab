#pragma once

#include "actors/tables/key_filter.hpp"
#include "actors/tables/record.hpp"
#include "actors/tables/scratch_space.hpp"
#include "actors/workers/thrown.hpp"

#include <vector>

namespace caucus::tables {

/// The key spaces from this key on are mostly scanned. Their changes are kept in order, and their
/// index takes less memory.
inline constexpr std::string_view first_ordered_key = "p";

inline bool is_ordered(std::string_view key) {
  return !key.empty() && static_cast<uint8_t>(key.front()) >= first_ordered_key.front();
}

/// Records in the order of their keys, in a scratch file with a sparse index, or in memory if they
/// are few. Immutable, and so thread-safe. Reading throws `disk_failure`.
class sorted_run {
public:
  class builder;
  class cursor;

  sorted_run() = default;
  sorted_run(sorted_run&&) = default;
  /// Frees the file in steps. On a file system that is mounted with `discard`, freeing a large file
  /// at once would delay the log's syncs until that is done.
  ~sorted_run();

  /// False if the run certainly has no record with this key.
  [[nodiscard]] bool may_contain(std::string_view key, uint32_t checksum) const {
    return (has_unfiltered_keys_ && is_ordered(key)) || filter_.may_contain(checksum);
  }
  /// The record points into `buffer`, or into the run.
  [[nodiscard]] std::optional<record> find(std::string_view key, std::string& buffer) const;
  /// Asks the kernel to load what `find` will read.
  void read_ahead(std::string_view key) const;

  [[nodiscard]] uint64_t bytes() const noexcept { return bytes_; }
  [[nodiscard]] uint64_t file_bytes() const noexcept { return file_ ? bytes_ : 0; }
  [[nodiscard]] uint64_t memory_bytes() const noexcept {
    return unwritten_.size() + first_keys_.size()
           + blocks_.size() * (sizeof(block) + sizeof(uint64_t)) + filter_.memory_bytes();
  }

private:
  struct block {
    uint64_t offset = 0;
    uint64_t key_offset = 0; ///< Of its first key, in `first_keys_`.
    uint32_t key_bytes = 0;
    uint32_t checksum = 0;
  };

  [[nodiscard]] std::string_view first_key(const block& x) const {
    return std::string_view{first_keys_}.substr(x.key_offset, x.key_bytes);
  }
  /// The eight bytes behind the shared ones, as a number that has their order.
  [[nodiscard]] uint64_t abbreviate(std::string_view key) const;
  /// The last block that begins at or before the key, or the first one.
  [[nodiscard]] size_t block_of(std::string_view key) const;
  [[nodiscard]] uint64_t offset_of(size_t number) const {
    return number < blocks_.size() ? blocks_[number].offset : bytes_;
  }
  /// The checked bytes of the blocks from `first` up to but without `end`.
  std::string_view read(size_t first, size_t end, std::string& buffer) const;

  std::unique_ptr<persistence::file> file_; ///< Null: all bytes are in `unwritten_`.
  std::string unwritten_;
  uint64_t bytes_ = 0;
  std::vector<block> blocks_;
  std::string first_keys_;
  /// How many bytes all first keys have in common at their front.
  size_t shared_bytes_ = 0;
  /// Of the first keys. A search goes through these, which saves most of its cache misses.
  std::vector<uint64_t> abbreviations_;
  key_filter filter_;
  bool has_unfiltered_keys_ = false;
};

using run_ptr = std::shared_ptr<const sorted_run>;

class sorted_run::builder {
public:
  /// Without a scratch space the run stays in memory.
  explicit builder(scratch_space* space) : space_{space} {}

  /// Keys must ascend.
  result<void> add(const record& x);

  /// Adds records that are already encoded, and copies them a block at a time. `accept` is called
  /// for each record, and must return false unless its key ascends.
  template <class Accept>
  result<void> add_encoded(std::string_view records, const Accept& accept) {
    for (auto rest = records; !rest.empty();) {
      const auto bytes_before = rest.size();
      const auto next = take_record(rest);
      if (!next || !accept(*next))
        return error{errc::malformed, "its records don't decode, or aren't in order"};
      if (!index_record(next->key, bytes_before - rest.size()))
        continue;
      run_.unwritten_.append(records.substr(0, records.size() - rest.size()));
      records = rest;
      if (auto ended = end_full_block(); !ended)
        return ended;
    }
    run_.unwritten_.append(records);
    return {};
  }

  result<run_ptr> finish();

private:
  /// Enters the next record in the index and the filter. Returns whether its block is now full.
  bool index_record(std::string_view key, uint64_t record_bytes);
  /// Ends the block, and writes the blocks so far to the file if there are enough of them.
  result<void> end_full_block();
  void end_block();
  result<void> write();

  scratch_space* space_;
  sorted_run run_;
  std::vector<uint32_t> keys_;
  size_t ordered_keys_ = 0;
  bool is_block_open_ = false;
};

/// Reads a run from the first key that isn't below `from`.
class sorted_run::cursor {
public:
  cursor(const sorted_run& run, std::string_view from);
  cursor(const cursor&) = delete;
  cursor& operator=(const cursor&) = delete;

  /// Nothing at the end. Valid until `advance`.
  [[nodiscard]] const std::optional<record>& current() const noexcept { return current_; }
  void advance();

private:
  const sorted_run& run_;
  size_t next_block_;
  size_t blocks_at_once_ = 1; ///< Grows, so that both short and long scans are cheap.
  std::string buffer_;
  std::string_view rest_;
  std::optional<record> current_;
};

} // namespace caucus::tables
