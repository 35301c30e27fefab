#pragma once

#include "actors/data/formats.hpp"
#include "actors/tables/record_table.hpp"
#include "caucus/detail/classes/collection.hpp"

namespace caucus::key_spaces {

inline constexpr messaging::key_space element{'q'};

} // namespace caucus::key_spaces

namespace caucus::data {

inline std::string element_key(uint64_t collection, std::string_view key = {}) {
  return messaging::make_key(key_spaces::element, collection).append(key);
}

/// Gives the collections of one loaded actor their records, and limits what its handler does.
class element_reader {
public:
  static constexpr uint64_t reads_max = 20'000;
  static constexpr uint64_t writes_max = 10'000;
  static constexpr uint64_t bytes_max = uint64_t{16} << 20; ///< For reads, and for writes.

  /// Scans read `content`, which may be an earlier copy of the table's.
  element_reader(const tables::record_table& table, const tables::table_content& content)
    : table_{table}, content_{content} {}

  /// Call this before an actor is loaded.
  void reset() {
    owned_.clear();
    usage_.reset();
  }
  void note_owned(uint64_t collection) { owned_.push_back(collection); }
  /// The collections that the stored state has.
  [[nodiscard]] const std::vector<uint64_t>& owned() const noexcept { return owned_; }

  /// Runs the application's code within the limits. It can't hide a failure of this replica.
  template <class Run>
  auto limited(const Run& run, uint64_t reads = reads_max) {
    usage_ = usage{reads};
    replica_failure = nullptr;
    try {
      auto result = run();
      end_call();
      return result;
    } catch (...) {
      end_call();
      throw;
    }
  }

  std::optional<std::string> find(uint64_t collection, std::string_view key);
  void scan(uint64_t collection, const classes::collection::key_range& keys,
            const std::function<bool(std::string_view key, std::string_view value)>& visit);
  void count_write();
  [[nodiscard]] bool is_in_call() const noexcept { return usage_.has_value(); }
  /// Throws this now, and again at the end of this thread's `limited`.
  [[noreturn]] static void fail_replica(const std::exception_ptr& failure);

private:
  struct usage {
    uint64_t allowed_reads;
    uint64_t reads = 0;
    uint64_t read_bytes = 0;
    uint64_t writes = 0;
  };

  void count_read(size_t bytes);
  void end_call();

  static inline thread_local std::exception_ptr replica_failure;

  const tables::record_table& table_;
  const tables::table_content& content_;
  std::vector<uint64_t> owned_;
  std::optional<usage> usage_; ///< Nothing while there are no limits.
};

} // namespace caucus::data

/// No value: the key is erased.
struct caucus::classes::collection::change_map : std::map<std::string, std::optional<std::string>> {
  /// These keys come from a removed field, where any size was allowed.
  std::set<std::string> migrated;
};
