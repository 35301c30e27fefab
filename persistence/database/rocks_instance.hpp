#pragma once

#include "persistence/disk/file.hpp"

#include <rocksdb/db.h>

#include <atomic>
#include <condition_variable>

#include <map>
#include <mutex>
#include <thread>

namespace caucus::persistence {

inline std::string_view view_of(const rocksdb::Slice& x) { return {x.data(), x.size()}; }
/// `no_space` if the database may work again, and otherwise `io_failed`.
error error_of(const rocksdb::Status& failed);
inline result<void> result_of(const rocksdb::Status& x) {
  return x.ok() ? result<void>{} : error_of(x);
}

/// One open RocksDB, without a log of its own. A table's keys begin with its number, which is never
/// used again. Thread-safe.
class rocks_instance {
public:
  using size_ptr = std::shared_ptr<std::atomic<uint64_t>>;

  static result<std::shared_ptr<rocks_instance>> open(std::weak_ptr<directory> disk,
                                                      uint64_t memory_bytes);
  /// Of the two buffers that collect writes.
  static uint64_t buffer_bytes(uint64_t memory_bytes) noexcept;
  static std::string prefix_of(uint64_t table);

  rocks_instance();
  ~rocks_instance();
  rocks_instance(const rocks_instance&) = delete;
  rocks_instance& operator=(const rocks_instance&) = delete;

  [[nodiscard]] rocksdb::DB& db() const noexcept { return *db_; }
  [[nodiscard]] const rocksdb::Options& options() const noexcept { return options_; }
  /// It has met a damaged or unreadable file, and takes no more writes.
  [[nodiscard]] bool is_broken() const noexcept { return is_broken_; }
  [[nodiscard]] uint64_t new_number() noexcept { return ++last_number_; }

  /// Waits while the buffers are full, unless they find no room on the disk.
  result<void> write(rocksdb::WriteBatch& batch);
  [[nodiscard]] uint64_t bytes_in(const std::string& from, const std::string& end) const;

  /// Soon frees the space of the table's erased records, and then updates `size`. Without `size`,
  /// it first erases all of them.
  void compact_later(uint64_t table, size_ptr size);

private:
  class failure_listener;
  using table_sizes = std::map<uint64_t, size_ptr>;

  /// See `retry_rule`.
  bool waits_for_room(const std::string& name, const error& why);
  void compact_until(const std::stop_token& stop);
  result<void> compact(const table_sizes& tables);

  std::unique_ptr<rocksdb::Env> environment_;
  rocksdb::Options options_;
  std::unique_ptr<rocksdb::DB> db_;

  std::atomic<bool> is_broken_{false};
  std::atomic<uint64_t> failed_writes_{0}; ///< Of files.
  std::atomic<bool> is_closing_{false};
  std::atomic<uint64_t> last_number_{0};

  std::mutex mutex_;
  // Guarded by `mutex_`.
  std::string flushed_file_;
  table_sizes to_compact_;
  std::condition_variable_any has_work_;
  std::jthread compactor_;
};

} // namespace caucus::persistence
