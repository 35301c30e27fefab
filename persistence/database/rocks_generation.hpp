#pragma once

#include "persistence/database/database.hpp"
#include "persistence/database/rocks_watch.hpp"

#include <condition_variable>
#include <map>
#include <thread>

namespace caucus::persistence {

/// The tables of one RocksDB. A table's keys begin with its number, and it is erased once it has
/// neither a name nor a user. Thread-safe.
class rocks_generation {
public:
  using size_ptr = std::shared_ptr<std::atomic<uint64_t>>;
  struct named_table {
    uint64_t table = 0;
    std::string head;
  };

  static result<std::shared_ptr<rocks_generation>> create(std::shared_ptr<directory> files,
                                                          uint64_t memory_bytes);
  /// Damage is no failure here: the result then isn't writable, and perhaps not readable.
  static result<std::shared_ptr<rocks_generation>> open(std::shared_ptr<directory> files,
                                                        uint64_t memory_bytes, bool may_write);

  explicit rocks_generation(std::shared_ptr<directory> files) : files_{std::move(files)} {}
  ~rocks_generation() { close(); }
  rocks_generation(const rocks_generation&) = delete;
  rocks_generation& operator=(const rocks_generation&) = delete;

  /// See `rocks_watch`. At most once.
  void watch(std::shared_ptr<watch_findings> findings, bool reads_now) {
    watch_.emplace(*instance_, files_, std::move(findings), reads_now);
  }
  void look_for_deleted_files() {
    if (watch_)
      watch_->look_for_deleted_files();
  }
  /// After `create` or `keep_only`, this removes the files unless a table has a name.
  void close();

  [[nodiscard]] bool is_readable() const noexcept { return instance_ != nullptr; }
  [[nodiscard]] bool is_writable() const noexcept { return instance_ && !instance_->is_broken(); }
  /// It must be readable.
  [[nodiscard]] rocks_instance& instance() const noexcept { return *instance_; }

  // These two count one use of the table, until `release`.
  [[nodiscard]] uint64_t begin_table();
  result<std::optional<named_table>> find(uint64_t name);
  void release(uint64_t table);

  /// Adds the head to the batch, and writes it.
  result<void> save(rocksdb::WriteBatch& batch, uint64_t table, uint64_t name,
                    std::string_view head);
  /// Makes all earlier saves durable.
  result<void> sync();
  /// If it isn't readable, these are the names that it may have.
  [[nodiscard]] table_names names() const;
  void forget(uint64_t name);
  void keep_only(const table_names& wanted);

  /// Soon frees the space of the table's erased records, and then updates `size`.
  void compact_later(uint64_t table, size_ptr size);

private:
  /// The size may be null.
  using table_sizes = std::map<uint64_t, size_ptr>;
  using table_job = result<void> (rocks_generation::*)(const table_sizes&);

  result<void> load(std::unique_ptr<rocks_instance> opened);
  result<void> read_tables(const std::vector<std::string>& files);
  void start_threads();
  void work_until(const std::stop_token& stop, table_sizes& waiting, table_job job);
  result<void> compact(const table_sizes& tables);
  result<void> erase_tables(const table_sizes& tables);
  result<void> erase_heads();
  // The caller of these holds `mutex_`.
  void remove_name(uint64_t name);
  void erase_if_unused(uint64_t table);

  const std::shared_ptr<directory> files_;
  std::unique_ptr<rocks_instance> instance_;
  std::optional<rocks_watch> watch_;
  error damage_; ///< Why there is none.

  std::mutex heads_mutex_; ///< Orders the writes of heads. It comes before `mutex_`.
  mutable std::mutex mutex_;
  // Guarded by `mutex_`.
  bool may_be_removed_ = false;
  uint64_t last_table_ = 0;
  std::map<uint64_t, uint64_t> tables_by_name_;
  std::map<uint64_t, uint64_t> uses_; ///< Of each table: its name, and its users.
  table_names stale_heads_;           ///< Forgotten, but not yet erased.
  std::set<uint64_t> once_named_;     ///< Dropped tables to which the disk may still have a head.
  std::set<uint64_t> replaced_;       ///< Each is in use until its successor's head is durable.
  table_sizes to_erase_;
  table_sizes to_compact_;
  std::condition_variable_any has_work_;
  // A compaction may wait for the room that an erasure would make.
  std::jthread eraser_;
  std::jthread compactor_;
};

} // namespace caucus::persistence
