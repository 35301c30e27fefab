#include "persistence/database/rocks_instance.hpp"

#include "persistence/database/rocks_files.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/table_properties_collectors.h>

#include <algorithm>
#include <bit>

namespace caucus::persistence {

namespace {

constexpr uint64_t rocks_file_bytes = uint64_t{32} << 20;

std::atomic<int> instance_count{0};

class silent_logger final : public rocksdb::Logger {
public:
  using Logger::Logv;
  void Logv(const char* /*format*/, va_list /*arguments*/) override {}
};

rocksdb::BlockBasedTableOptions table_options_for(uint64_t cache_bytes) {
  constexpr double filter_bits_per_key = 10;
  rocksdb::BlockBasedTableOptions x;
  x.block_cache = rocksdb::NewLRUCache(cache_bytes);
  x.filter_policy.reset(rocksdb::NewBloomFilterPolicy(filter_bits_per_key));
  // Indexes and filters are loaded in small parts, and count towards the cache.
  x.cache_index_and_filter_blocks = true;
  x.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  x.partition_filters = true;
  return x;
}

rocksdb::Options options_for(uint64_t memory_bytes) {
  constexpr size_t erasure_window = 4096;
  const auto buffer_bytes = rocks_instance::buffer_bytes(memory_bytes);
  rocksdb::Options x;
  x.create_if_missing = true;
  x.avoid_flush_during_shutdown = true;
  x.info_log = std::make_shared<silent_logger>();
  x.stats_dump_period_sec = x.stats_persist_period_sec = 0;
  x.write_buffer_size = buffer_bytes;
  x.max_write_buffer_number = 2;
  // A write goes at full speed, or waits. RocksDB's slowdown would charge for each refused attempt.
  x.level0_slowdown_writes_trigger = x.level0_stop_writes_trigger = 20;
  x.soft_pending_compaction_bytes_limit = 0;
  x.memtable_whole_key_filtering = true;
  x.memtable_prefix_bloom_size_ratio = 0.02;
  x.target_file_size_base = rocks_file_bytes;
  x.max_bytes_for_level_base = std::max(4 * buffer_bytes, rocks_file_bytes);
  x.level_compaction_dynamic_level_bytes = true;
  x.max_manifest_file_size = uint64_t{4} << 20;
  x.compression = rocksdb::kNoCompression; // Each read would have to unpack a whole block.
  x.table_factory.reset(rocksdb::NewBlockBasedTableFactory(
    table_options_for(std::max(memory_bytes, 4 * buffer_bytes) - 2 * buffer_bytes)));
  // A file with a long row of erased keys slows scans down, so it is compacted early.
  x.table_properties_collector_factories.push_back(
    rocksdb::NewCompactOnDeletionCollectorFactory(erasure_window, erasure_window * 9 / 10));
  return x;
}

} // namespace

error error_of(const rocksdb::Status& failed) {
  return {failed.IsNoSpace() ? errc::no_space : errc::io_failed,
          "the scratch files: " + failed.ToString()};
}

class rocks_instance::failure_listener final : public rocksdb::EventListener {
public:
  explicit failure_listener(rocks_instance& of) : of_{of} {}

  void OnTableFileCreationStarted(const rocksdb::TableFileCreationBriefInfo& file) override {
    const std::lock_guard guard{of_.mutex_};
    if (file.reason == rocksdb::TableFileCreationReason::kFlush)
      of_.flushed_file_ = file.file_path;
  }
  void OnBackgroundError(rocksdb::BackgroundErrorReason reason, rocksdb::Status* failure) override {
    // Without the error, RocksDB repeats the compaction a second later.
    if (reason == rocksdb::BackgroundErrorReason::kCompaction && failure->IsNoSpace())
      *failure = rocksdb::Status::OK();
    else
      of_.is_broken_ = true;
  }

private:
  rocks_instance& of_;
};

uint64_t rocks_instance::buffer_bytes(uint64_t memory_bytes) noexcept {
  return std::clamp<uint64_t>(memory_bytes / 4, 64 << 10, 64 << 20);
}

std::string rocks_instance::prefix_of(uint64_t table) {
  const auto bytes = std::bit_cast<std::array<char, sizeof table>>(std::byteswap(table));
  return {bytes.begin(), bytes.end()};
}

result<std::shared_ptr<rocks_instance>> rocks_instance::open(std::weak_ptr<directory> disk,
                                                             uint64_t memory_bytes) {
  auto made = std::make_shared<rocks_instance>();
  made->environment_ = rocksdb::NewCompositeEnv(make_rocks_files(
    std::move(disk), std::bind_front(&rocks_instance::waits_for_room, made.get())));
  made->options_ = options_for(memory_bytes);
  made->options_.env = made->environment_.get();
  made->options_.listeners.push_back(std::make_shared<failure_listener>(*made));
  rocksdb::DB* opened = nullptr;
  if (const auto status = rocksdb::DB::Open(made->options_, "/scratch", &opened); !status.ok())
    return error_of(status);
  made->db_.reset(opened);
  made->compactor_ =
    std::jthread{[self = made.get()](const std::stop_token& stop) { self->compact_until(stop); }};
  return made;
}

rocks_instance::rocks_instance() {
  // All databases of the process share these threads, and a flush may keep its own for long.
  rocksdb::Env::Default()->IncBackgroundThreadsIfNeeded(++instance_count, rocksdb::Env::HIGH);
}

rocks_instance::~rocks_instance() {
  --instance_count;
  is_closing_ = true;
  if (!db_)
    return;
  compactor_.request_stop();
  rocksdb::CancelAllBackgroundWork(db_.get());
  compactor_ = {};
  db_.reset();
}

// A failed flush would stop RocksDB until `Resume`, which in version 7.8 may never return on a full
// disk. A compaction gives up instead, because that frees what it has written.
bool rocks_instance::waits_for_room(const std::string& name, const error& why) {
  ++failed_writes_;
  if (const std::lock_guard guard{mutex_};
      name != flushed_file_ || is_closing_ || why.code == errc::stopping)
    return false;
  std::this_thread::sleep_for(std::chrono::milliseconds{50});
  return true;
}

result<void> rocks_instance::write(rocksdb::WriteBatch& batch) {
  rocksdb::WriteOptions how;
  how.disableWAL = true;
  how.no_slowdown = true; // RocksDB's own wait wouldn't end on a full disk.
  for (const uint64_t failed_before = failed_writes_;;) {
    const auto status = db_->Write(how, &batch);
    if (!status.ok() && is_broken_)
      return error{errc::io_failed, error_of(status).what};
    if (!status.IsIncomplete())
      return result_of(status);
    if (failed_writes_ != failed_before)
      return error{errc::no_space, "the disk has no room for scratch files"};
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
}

uint64_t rocks_instance::bytes_in(const std::string& from, const std::string& end) const {
  rocksdb::SizeApproximationOptions how;
  how.include_memtables = true;
  const rocksdb::Range keys{from, end};
  uint64_t bytes = 0;
  return db_->GetApproximateSizes(how, db_->DefaultColumnFamily(), &keys, 1, &bytes).ok() ? bytes
                                                                                          : 0;
}

void rocks_instance::compact_later(uint64_t table, size_ptr size) {
  const std::lock_guard guard{mutex_};
  to_compact_.insert_or_assign(table, std::move(size));
  has_work_.notify_one();
}

void rocks_instance::compact_until(const std::stop_token& stop) {
  // Tables share files, so requests are collected for a while.
  constexpr std::chrono::seconds pause_min{1};
  constexpr std::chrono::seconds pause_max{60};
  auto pause = pause_min;
  std::unique_lock guard{mutex_};
  while (has_work_.wait(guard, stop, [this] { return !to_compact_.empty(); })) {
    if (has_work_.wait_for(guard, stop, pause, [&] { return stop.stop_requested() || is_broken_; }))
      return;
    auto tables = std::exchange(to_compact_, {});
    guard.unlock();
    const bool is_done = compact(tables).ok();
    guard.lock();
    pause = is_done ? pause_min : std::min(2 * pause, pause_max);
    if (!is_done)
      to_compact_.merge(tables);
  }
}

result<void> rocks_instance::compact(const table_sizes& tables) {
  rocksdb::WriteBatch erasures;
  for (const auto& [table, size] : tables)
    if (!size) {
      const auto from = prefix_of(table);
      const auto end = prefix_of(table + 1);
      const rocksdb::Range keys{from, end};
      // Whole files go at once, because that needs no room on the disk.
      static_cast<void>(rocksdb::DeleteFilesInRange(db_.get(), db_->DefaultColumnFamily(),
                                                    &keys.start, &keys.limit, false));
      erasures.DeleteRange(from, end);
    }
  auto done = write(erasures);
  rocksdb::CompactRangeOptions how;
  how.exclusive_manual_compaction = false;
  how.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  for (auto next = tables.begin(); done && next != tables.end();) {
    const auto from = prefix_of(next->first);
    std::string end;
    do
      end = prefix_of(next->first + 1);
    while (++next != tables.end() && bytes_in(end, prefix_of(next->first)) < rocks_file_bytes);
    const rocksdb::Range keys{from, end};
    done = result_of(db_->CompactRange(how, &keys.start, &keys.limit));
  }
  for (const auto& [table, size] : tables)
    if (size)
      *size = bytes_in(prefix_of(table), prefix_of(table + 1));
  return done;
}

} // namespace caucus::persistence
