#pragma once

#include "actors/data/formats.hpp"
#include "actors/records/record_store.hpp"
#include "caucus/detail/classes/collection.hpp"
#include <mutex>

namespace caucus::key_spaces {

inline constexpr messaging::key_space element{'q'};

} // namespace caucus::key_spaces

namespace caucus::data {

inline std::string element_key(uint64_t collection, std::string_view key = {}) {
  return messaging::make_key(key_spaces::element, collection).append(key);
}

[[noreturn]] void throw_too_many_written_bytes();

/// Gives the collections of one loaded actor their records, and limits what its handler does.
class element_reader {
public:
  static constexpr uint64_t reads_max = 20'000;
  static constexpr uint64_t writes_max = 10'000;
  static constexpr uint64_t bytes_max = uint64_t{16} << 20; ///< For reads, and for writes.

  /// With `copy`, it reads that earlier copy of the table's elements.
  explicit element_reader(const records::record_store& table,
                          const records::table_content* copy = nullptr)
    : table_{table}, copy_{copy} {}

  /// Each read holds this mutex, so that another thread can call `freeze` under it.
  void set_mutex(std::mutex& mutex) noexcept { mutex_ = &mutex; }
  /// Copies the loaded actor's elements, and reads only that copy from now on.
  void freeze(records::table_content& into);
  /// Otherwise the bytes that a command writes are only counted at its end, as older logs need it.
  void set_stops_early(bool stops_early) noexcept { stops_early_ = stops_early; }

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
  /// `growth`: how many bytes more the changed elements have.
  void count_write(int64_t growth);
  [[nodiscard]] bool is_in_call() const noexcept { return usage_.has_value(); }
  /// Throws this now, and again at the end of this thread's `limited`.
  [[noreturn]] static void fail_replica(const std::exception_ptr& failure);

private:
  struct usage {
    uint64_t allowed_reads;
    uint64_t reads = 0;
    uint64_t read_bytes = 0;
    uint64_t writes = 0;
    int64_t written_bytes = 0;
  };

  [[nodiscard]] std::unique_lock<std::mutex> lock() const;
  void count_read(size_t bytes);
  void end_call();

  static inline thread_local std::exception_ptr replica_failure;

  const records::record_store& table_;
  const records::table_content* copy_;
  std::mutex* mutex_ = nullptr;
  bool stops_early_ = false;
  std::vector<uint64_t> owned_;
  std::optional<usage> usage_; ///< Nothing while there are no limits.
};

} // namespace caucus::data

/// No value: the key is erased.
struct caucus::classes::collection::change_map : std::map<std::string, std::optional<std::string>> {
  /// These keys come from a removed field, where any size was allowed.
  std::set<std::string> migrated;
};
