#pragma once

#include "persistence/disk/file.hpp"

#include <rocksdb/db.h>

#include <atomic>
#include <mutex>

namespace caucus::persistence {

inline std::string_view view_of(const rocksdb::Slice& x) { return {x.data(), x.size()}; }
/// `no_space` if the database may work again, `malformed` if a file is damaged or missing, and
/// otherwise `io_failed`.
error error_of(const rocksdb::Status& failed);
inline result<void> result_of(const rocksdb::Status& x) {
  return x.ok() ? result<void>{} : error_of(x);
}
rocksdb::ReadOptions how_to_read();

/// One open RocksDB, without a log of its own. Thread-safe.
class rocks_instance {
public:
  enum class access : uint8_t { create, write, read };

  static constexpr uint64_t file_bytes = uint64_t{32} << 20;

  static result<std::unique_ptr<rocks_instance>> open(std::shared_ptr<directory> files,
                                                      uint64_t memory_bytes, access how);
  /// Of the two buffers that collect writes.
  static uint64_t buffer_bytes(uint64_t memory_bytes) noexcept;
  static std::string prefix_of(uint64_t table);
  /// Where a file of the table is written before RocksDB adopts it.
  static std::string loading_file(uint64_t table);

  explicit rocks_instance(std::shared_ptr<directory> files);
  ~rocks_instance();
  rocks_instance(const rocks_instance&) = delete;
  rocks_instance& operator=(const rocks_instance&) = delete;

  [[nodiscard]] rocksdb::DB& db() const noexcept { return *db_; }
  [[nodiscard]] const rocksdb::Options& options() const noexcept { return options_; }

  /// It has met a damaged or unreadable file, or was opened to read. It takes no writes.
  [[nodiscard]] bool is_broken() const noexcept { return is_broken_; }
  /// Breaks it.
  error read_failure(const rocksdb::Status& why);
  [[nodiscard]] result<void> check_writable() const;

  // These two wait for flushes, unless those find no room on the disk.
  result<void> write(rocksdb::WriteBatch& batch);
  /// Makes all earlier writes durable.
  result<void> sync();
  result<void> compact(const std::string& from, const std::string& end);
  /// Ends these three and all background work. It can still be read.
  void close();

  [[nodiscard]] uint64_t bytes_in(const std::string& from, const std::string& end) const;
  [[nodiscard]] uint64_t bytes_of(uint64_t table) const {
    return bytes_in(prefix_of(table), prefix_of(table + 1));
  }

private:
  class event_listener;

  /// See `retry_rule`.
  bool waits_for_room(const std::string& name, const error& why);
  /// With the names that the files have on the disk.
  [[nodiscard]] error describe(const rocksdb::Status& why) const;
  [[nodiscard]] error write_failure() const;
  void free_reserve();
  void restore_reserve();

  const std::shared_ptr<directory> files_;
  std::unique_ptr<rocksdb::Env> environment_;
  rocksdb::Options options_;
  std::unique_ptr<rocksdb::DB> db_;

  std::atomic<bool> is_open_{false};
  std::atomic<bool> is_closed_{false}; ///< Its background work has ended.
  std::atomic<bool> is_broken_{false};
  std::atomic<bool> has_reserve_{false};
  std::atomic<uint64_t> failed_writes_{0}; ///< Of files.
  std::atomic<uint64_t> waits_{0};         ///< Those of them that are repeated.
  std::atomic<uint64_t> flushed_sequence_{0};

  mutable std::mutex mutex_;
  // Guarded by `mutex_`.
  std::string flushed_file_;
  std::string first_failure_;
  std::optional<error> failed_open_;
};

} // namespace caucus::persistence
