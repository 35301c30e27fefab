#include "persistence/database/rocks_table.hpp"

#include "persistence/database/empty_ranges.hpp"

#include <rocksdb/perf_context.h>
#include <rocksdb/snapshot.h>
#include <rocksdb/sst_file_writer.h>

namespace caucus::persistence {

namespace {

/// One use of a table.
class table_keys {
public:
  table_keys(std::shared_ptr<rocks_generation> in, uint64_t table)
    : generation{std::move(in)}, number{table} {}
  ~table_keys() { generation->release(number); }
  table_keys(const table_keys&) = delete;
  table_keys& operator=(const table_keys&) = delete;

  [[nodiscard]] std::string full_key(std::string_view key) const {
    return rocks_instance::prefix_of(number).append(key);
  }
  [[nodiscard]] result<std::optional<std::string>> find(const rocksdb::ReadOptions& how,
                                                        std::string_view key) const {
    std::optional<std::string> found;
    const auto status = instance.db().Get(how, full_key(key), &found.emplace());
    if (status.IsNotFound())
      found.reset();
    else if (!status.ok())
      return instance.read_failure(status);
    return found;
  }

  const std::shared_ptr<rocks_generation> generation;
  rocks_instance& instance = generation->instance();
  const uint64_t number;
};

/// Skips the ranges in which it has passed many erased or overwritten records before.
class rocks_cursor final : public table_cursor {
public:
  rocks_cursor(const table_keys& keys, rocksdb::ReadOptions how, std::string_view end,
               empty_ranges* known)
    : keys_{keys}, full_end_{keys.full_key(end)}, how_{std::move(how)}, known_{known} {
    how_.iterate_upper_bound = &bound_;
  }

  result<void> seek(std::string_view from) override {
    from_ = from;
    return move(false);
  }
  result<void> advance() override {
    from_.assign(current_->key).push_back('\0');
    return move(true);
  }
  [[nodiscard]] std::optional<table_record> current() const override { return current_; }

private:
  static std::string_view without_prefix(const rocksdb::Slice& key) {
    return view_of(key).substr(sizeof(uint64_t));
  }
  static uint64_t skipped_by_this_thread() {
    const auto& counts = *rocksdb::get_perf_context();
    return counts.internal_delete_skipped_count + counts.internal_key_skipped_count;
  }

  /// To the first key that isn't below `from_`.
  result<void> move(bool is_next) {
    current_.reset();
    const auto* later = known_ != nullptr ? known_->find_end(from_) : nullptr;
    const auto& target = later != nullptr ? *later : from_;
    if (target >= without_prefix(bound_))
      return {};
    if (!iterator_)
      iterator_.reset(keys_.instance.db().NewIterator(how_));
    const auto skipped = skipped_by_this_thread();
    if (is_next && later == nullptr)
      iterator_->Next();
    else
      iterator_->Seek(keys_.full_key(target));
    if (iterator_->Valid())
      current_ = {without_prefix(iterator_->key()), view_of(iterator_->value())};
    else if (!iterator_->status().ok())
      return keys_.instance.read_failure(iterator_->status());
    const auto reached = current_ ? current_->key : without_prefix(bound_);
    if (known_ != nullptr && from_ < reached
        && skipped_by_this_thread() - skipped >= 4 * empty_ranges::erased_keys_worth_noting)
      known_->add(from_, std::string{reached});
    return {};
  }

  const table_keys& keys_;
  const std::string full_end_;
  const rocksdb::Slice bound_{full_end_};
  rocksdb::ReadOptions how_;
  empty_ranges* const known_;
  std::unique_ptr<rocksdb::Iterator> iterator_;
  std::string from_;
  std::optional<table_record> current_;
};

class frozen_table final : public table_reader {
public:
  explicit frozen_table(std::shared_ptr<const table_keys> keys) : keys_{std::move(keys)} {
    how_.snapshot = snapshot_.snapshot();
    how_.fill_cache = false;
  }

  [[nodiscard]] result<std::optional<std::string>> find(std::string_view key) const override {
    return keys_->find(how_, key);
  }
  [[nodiscard]] std::unique_ptr<table_cursor> make_cursor(std::string_view end) const override {
    return std::make_unique<rocks_cursor>(*keys_, how_, end, nullptr);
  }

private:
  const std::shared_ptr<const table_keys> keys_;
  rocksdb::ManagedSnapshot snapshot_{&keys_->instance.db()};
  rocksdb::ReadOptions how_ = how_to_read();
};

/// Writes sorted records into whole files, which RocksDB takes as they are.
class file_loader {
public:
  explicit file_loader(const table_keys& keys) : keys_{keys} {}
  ~file_loader() { static_cast<void>(instance_.options().env->DeleteFile(name_)); }
  file_loader(const file_loader&) = delete;
  file_loader& operator=(const file_loader&) = delete;

  result<void> add(const table_record& x) {
    if (auto may = instance_.check_writable(); !may)
      return may;
    auto status = rocksdb::Status::OK();
    if (!writer_)
      status = writer_.emplace(rocksdb::EnvOptions{}, instance_.options()).Open(name_);
    key_.resize(sizeof keys_.number);
    if (status.ok())
      status = writer_->Put(key_.append(x.key), *x.value);
    if (!status.ok())
      return error_of(status);
    return writer_->FileSize() >= instance_.options().target_file_size_base ? finish_file()
                                                                            : result<void>{};
  }
  result<void> finish_file() {
    if (!writer_)
      return {};
    const auto status = writer_->Finish();
    writer_.reset();
    if (!status.ok())
      return error_of(status);
    if (auto may = instance_.check_writable(); !may)
      return may;
    rocksdb::IngestExternalFileOptions how;
    how.move_files = true;
    how.write_global_seqno = false;
    return result_of(instance_.db().IngestExternalFile({name_}, how));
  }

private:
  const table_keys& keys_;
  rocks_instance& instance_ = keys_.instance;
  const std::string name_ = rocks_instance::loading_file(keys_.number);
  std::string key_ = keys_.full_key({});
  std::optional<rocksdb::SstFileWriter> writer_;
};

class rocks_table final : public database_table {
public:
  explicit rocks_table(std::shared_ptr<const table_keys> keys) : keys_{std::move(keys)} {
    measure();
  }

  [[nodiscard]] result<std::optional<std::string>> find(std::string_view key) const override {
    return keys_->find(how_, key);
  }
  [[nodiscard]] std::unique_ptr<table_cursor> make_cursor(std::string_view end) const override {
    return std::make_unique<rocks_cursor>(*keys_, how_, end, &empty_ranges_);
  }

  result<void> write(std::span<const table_record> records) override {
    auto batch = batch_of(records);
    return measured(keys_->instance.write(batch));
  }
  result<void> save(std::span<const table_record> records, uint64_t name,
                    std::string_view head) override {
    auto batch = batch_of(records);
    return measured(keys_->generation->save(batch, keys_->number, name, head));
  }
  result<void> load(const record_source& next) override {
    file_loader loader{*keys_};
    for (;;) {
      const auto records = next();
      if (!records || records->empty())
        return measured(records ? loader.finish_file() : records.reason());
      for (const auto& x : *records)
        if (auto added = loader.add(x); !added)
          return added;
    }
  }
  result<void> reclaim(std::span<const key_range> erased) override {
    rocksdb::WriteBatch batch;
    for (const auto [from, end] : erased)
      batch.DeleteRange(keys_->full_key(from), keys_->full_key(end));
    auto written = keys_->instance.write(batch);
    if (written)
      keys_->generation->compact_later(keys_->number, bytes_);
    return written;
  }

  [[nodiscard]] bool is_writable() const noexcept override { return !keys_->instance.is_broken(); }
  [[nodiscard]] std::shared_ptr<const table_reader> freeze() const override {
    return std::make_shared<frozen_table>(keys_);
  }
  [[nodiscard]] uint64_t bytes_in(key_range keys) const override {
    return keys_->instance.bytes_in(keys_->full_key(keys.from), keys_->full_key(keys.end));
  }
  [[nodiscard]] uint64_t bytes() const noexcept override { return *bytes_; }

private:
  rocksdb::WriteBatch batch_of(std::span<const table_record> records) {
    rocksdb::WriteBatch batch;
    auto full_key = keys_->full_key({});
    for (const auto& [key, value] : records) {
      full_key.resize(sizeof keys_->number);
      full_key += key;
      if (value) {
        empty_ranges_.remove(key);
        batch.Put(full_key, *value);
      } else {
        batch.Delete(full_key);
      }
    }
    return batch;
  }
  void measure() { *bytes_ = keys_->instance.bytes_of(keys_->number); }
  result<void> measured(result<void> change) {
    measure();
    return change;
  }

  const std::shared_ptr<const table_keys> keys_;
  const rocks_generation::size_ptr bytes_ = std::make_shared<std::atomic<uint64_t>>(0);
  const rocksdb::ReadOptions how_ = how_to_read();
  mutable empty_ranges empty_ranges_;
};

} // namespace

std::shared_ptr<database_table> make_rocks_table(std::shared_ptr<rocks_generation> in,
                                                 uint64_t number) {
  return std::make_shared<rocks_table>(std::make_shared<const table_keys>(std::move(in), number));
}

} // namespace caucus::persistence
