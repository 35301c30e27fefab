#include "persistence/database/rocks_instance.hpp"

#include "persistence/database/rocks_files.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/table_properties_collectors.h>

#include <algorithm>
#include <bit>
#include <format>
#include <thread>

namespace caucus::persistence {

namespace {

constexpr auto folder = "/database";
/// Opening RocksDB and deleting its files need a little room, which this file keeps free.
constexpr auto reserve_file = "RESERVE";
constexpr uint64_t reserve_bytes = uint64_t{1} << 20;
constexpr std::string_view loading_prefix = "loading-";

std::atomic<int> instance_count{0};

error no_room() { return {errc::no_space, "the disk has no room for the database"}; }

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
  x.format_version = 5; // RocksDB 7.8 reads no newer one.
  return x;
}

rocksdb::Options options_for(uint64_t memory_bytes) {
  constexpr size_t erasure_window = 4096;
  const auto buffer_bytes = rocks_instance::buffer_bytes(memory_bytes);
  rocksdb::Options x;
  x.skip_stats_update_on_db_open = true;
  x.skip_checking_sst_file_sizes_on_db_open = true;
  x.bytes_per_sync = uint64_t{1} << 20; // The log's syncs would wait behind a whole file.
  x.avoid_flush_during_shutdown = true;
  x.info_log = std::make_shared<silent_logger>();
  x.stats_dump_period_sec = x.stats_persist_period_sec = 0;
  x.write_buffer_size = buffer_bytes;
  x.max_write_buffer_number = 2;
  // A write goes at full speed, or waits. RocksDB's slowdown would charge for each refused attempt.
  x.level0_slowdown_writes_trigger = x.level0_stop_writes_trigger = 20;
  x.soft_pending_compaction_bytes_limit = 0;
  x.level0_file_num_compaction_trigger = 8; // Snapshots flush small files.
  x.memtable_whole_key_filtering = true;
  x.memtable_prefix_bloom_size_ratio = 0.02;
  x.target_file_size_base = rocks_instance::file_bytes;
  x.max_bytes_for_level_base = std::max(4 * buffer_bytes, rocks_instance::file_bytes);
  x.level_compaction_dynamic_level_bytes = true;
  x.max_manifest_file_size = uint64_t{128} << 10; // Each change rewrites it.
  x.fail_if_options_file_error = false;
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
  // RocksDB calls a missing file CURRENT an invalid argument.
  const bool is_damage = failed.IsCorruption() || failed.IsPathNotFound() || failed.IsNotFound()
                         || failed.IsInvalidArgument();
  return {failed.IsNoSpace() ? errc::no_space
          : is_damage        ? errc::malformed
                             : errc::io_failed,
          "the database: " + failed.ToString()};
}

// With erased ranges, an iterator of RocksDB 7.8 takes a read error at the beginning of a file for
// the end of its level. Nobody reads those ranges, so they can be ignored.
rocksdb::ReadOptions how_to_read() {
  rocksdb::ReadOptions how;
  how.ignore_range_deletions = true;
  return how;
}

class rocks_instance::event_listener final : public rocksdb::EventListener {
public:
  explicit event_listener(rocks_instance& of) : of_{of} {}

  void OnTableFileCreationStarted(const rocksdb::TableFileCreationBriefInfo& file) override {
    const std::lock_guard guard{of_.mutex_};
    if (file.reason == rocksdb::TableFileCreationReason::kFlush)
      of_.flushed_file_ = file.file_path;
  }
  void OnFlushCompleted(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& flush) override {
    of_.flushed_sequence_ = flush.largest_seqno;
    of_.restore_reserve();
  }
  void OnBackgroundError(rocksdb::BackgroundErrorReason reason, rocksdb::Status* failure) override {
    // Without the error, RocksDB repeats the compaction a second later.
    if (reason == rocksdb::BackgroundErrorReason::kCompaction && failure->IsNoSpace())
      *failure = rocksdb::Status::OK();
    else
      of_.read_failure(*failure);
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

std::string rocks_instance::loading_file(uint64_t table) {
  return std::format("{}/{}{}.sst", folder, loading_prefix, table);
}

result<std::unique_ptr<rocks_instance>> rocks_instance::open(std::shared_ptr<directory> files,
                                                             uint64_t memory_bytes, access how) {
  auto made = std::make_unique<rocks_instance>(files);
  made->environment_ = rocksdb::NewCompositeEnv(make_rocks_files(
    files, std::bind_front(&rocks_instance::waits_for_room, made.get()),
    [self = made.get()](const error& why) {
      const std::lock_guard guard{self->mutex_};
      self->failed_open_ = why;
    },
    made->is_closed_));
  auto& options = made->options_ = options_for(memory_bytes);
  options.env = made->environment_.get();
  options.create_if_missing = how == access::create;
  rocksdb::DB* opened = nullptr;
  rocksdb::Status status;
  if (how == access::read) {
    // Files are opened when they are needed, so a missing one concerns only its own keys.
    options.paranoid_checks = false;
    options.max_open_files = 256;
    made->is_broken_ = true;
    status = rocksdb::DB::OpenForReadOnly(options, folder, &opened);
  } else {
    if (const auto names = files->list())
      for (const auto& name : *names)
        if (name.starts_with(loading_prefix) || name.ends_with(".tmp"))
          static_cast<void>(files->remove(name));
    options.listeners.push_back(std::make_shared<event_listener>(*made));
    made->free_reserve();
    status = rocksdb::DB::Open(options, folder, &opened);
    made->restore_reserve();
  }
  if (!status.ok())
    return made->failed_open_ ? *made->failed_open_ : made->describe(status);
  made->db_.reset(opened);
  made->is_open_ = true;
  return made;
}

rocks_instance::rocks_instance(std::shared_ptr<directory> files) : files_{std::move(files)} {
  // All databases of the process share these threads, and a job may wait long for room.
  const auto count = ++instance_count;
  for (const auto pool : {rocksdb::Env::HIGH, rocksdb::Env::LOW})
    rocksdb::Env::Default()->IncBackgroundThreadsIfNeeded(count, pool);
}

rocks_instance::~rocks_instance() {
  --instance_count;
  close();
  db_.reset();
}

void rocks_instance::close() {
  if (is_open_.exchange(false))
    rocksdb::CancelAllBackgroundWork(db_.get(), true);
  is_closed_ = true;
}

error rocks_instance::describe(const rocksdb::Status& why) const {
  auto failure = error_of(why);
  const auto path = std::string{folder} + '/';
  for (size_t at = 0; (at = failure.what.find(path, at)) != std::string::npos; ++at)
    failure.what.replace(at, path.size(), files_->path());
  if (const auto at = failure.what.find(".ldb"); at != std::string::npos)
    failure.what.replace(at, 4, ".sst"); // RocksDB has tried LevelDB's name last.
  return failure;
}

error rocks_instance::read_failure(const rocksdb::Status& why) {
  auto failure = describe(why);
  const std::lock_guard guard{mutex_};
  if (!is_broken_.exchange(true))
    first_failure_ = failure.what;
  return failure;
}

error rocks_instance::write_failure() const {
  const std::lock_guard guard{mutex_};
  return {errc::io_failed, "nothing can be written after a failure of " + first_failure_};
}

result<void> rocks_instance::check_writable() const {
  if (is_broken_)
    return write_failure();
  return is_open_ ? result<void>{} : error{errc::stopping, "the node is stopped"};
}

void rocks_instance::free_reserve() {
  has_reserve_ = false;
  static_cast<void>(files_->remove(reserve_file));
}

void rocks_instance::restore_reserve() {
  if (has_reserve_.exchange(true))
    return;
  if (const auto made = files_->create(reserve_file); !made || !(*made)->allocate(reserve_bytes))
    free_reserve();
}

// A failed flush would stop RocksDB until `Resume`, which in version 7.8 may never return on a full
// disk. A compaction gives up instead, because that frees what it has written.
bool rocks_instance::waits_for_room(const std::string& name, const error& why) {
  ++failed_writes_;
  const bool is_manifest = !name.ends_with(".sst");
  if (const std::lock_guard guard{mutex_};
      (!is_manifest && name != flushed_file_) || !is_open_ || why.code == errc::stopping)
    return false;
  if (is_manifest && has_reserve_) {
    free_reserve();
    return true;
  }
  ++waits_;
  std::this_thread::sleep_for(std::chrono::milliseconds{50});
  return true;
}

result<void> rocks_instance::write(rocksdb::WriteBatch& batch) {
  rocksdb::WriteOptions how;
  how.disableWAL = true;
  how.no_slowdown = true; // RocksDB's own wait wouldn't end on a full disk.
  for (const uint64_t failed_before = failed_writes_;;) {
    if (auto may = check_writable(); !may)
      return may;
    const auto status = db_->Write(how, &batch);
    if (!status.IsIncomplete())
      return status.ok() || !is_broken_ ? result_of(status) : write_failure();
    if (failed_writes_ != failed_before)
      return no_room();
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
}

result<void> rocks_instance::sync() {
  const uint64_t waits_before = waits_;
  const auto sequence = db_->GetLatestSequenceNumber();
  rocksdb::FlushOptions how;
  how.wait = false;
  how.allow_write_stall = true;
  const uint64_t failed_before = failed_writes_;
  auto status = db_->Flush(how);
  for (; status.IsTryAgain() && !is_broken_; status = db_->Flush(how)) { // Writes are stopped.
    if (failed_writes_ != failed_before || !is_open_)
      return no_room();
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  for (uint64_t unflushed = 1; status.ok() && !is_broken_;) {
    db_->GetIntProperty(rocksdb::DB::Properties::kNumImmutableMemTable, &unflushed);
    if (unflushed == 0 || flushed_sequence_ >= sequence)
      return {};
    if (waits_ != waits_before || !is_open_)
      return no_room();
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  return is_broken_ ? write_failure() : error_of(status);
}

result<void> rocks_instance::compact(const std::string& from, const std::string& end) {
  rocksdb::CompactRangeOptions how;
  how.exclusive_manual_compaction = false;
  how.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  const rocksdb::Range keys{from, end};
  return result_of(db_->CompactRange(how, &keys.start, &keys.limit));
}

uint64_t rocks_instance::bytes_in(const std::string& from, const std::string& end) const {
  rocksdb::SizeApproximationOptions how;
  how.include_memtables = true;
  const rocksdb::Range keys{from, end};
  uint64_t bytes = 0;
  return db_->GetApproximateSizes(how, db_->DefaultColumnFamily(), &keys, 1, &bytes).ok() ? bytes
                                                                                          : 0;
}

} // namespace caucus::persistence
