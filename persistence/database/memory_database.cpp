#include "persistence/database/memory_database.hpp"

#include "persistence/database/record_bytes.hpp"
#include "persistence/disk/checked_file.hpp"
#include "persistence/disk/scratch_files.hpp"

#include <mutex>
#include <ranges>

namespace caucus::persistence {

namespace {

using record_map = std::map<std::string, std::string, std::less<>>;

struct memory_content {
  std::shared_ptr<record_map> records;
  std::shared_ptr<file> touched;

  [[nodiscard]] result<void> touch_to_read() const {
    std::byte unused{};
    const auto read = touched->read_at(0, {&unused, 1});
    return read ? result<void>{} : read.reason();
  }
};

/// The saved tables, which a flush writes into one file.
struct memory_store {
  struct saved {
    std::string head;
    std::shared_ptr<record_map> records;
  };

  explicit memory_store(std::weak_ptr<directory> in) : disk{std::move(in)} {
    const auto bytes = read_checked_file(*disk.lock(), memory_database_file);
    for (auto rest = bytes ? std::string_view{*bytes} : ""; !rest.empty();) {
      const auto table = *take_record(rest);
      const auto records = std::make_shared<record_map>();
      for (auto left = *take_length(rest); left > 0; --left) {
        const auto x = *take_record(rest);
        records->emplace(x.key, *x.value);
      }
      tables.emplace(std::stoull(std::string{table.key}),
                     saved{std::string{*table.value}, records});
    }
  }

  result<void> flush() const {
    std::string bytes;
    for (const auto& [name, table] : tables) {
      append_record(bytes, {std::to_string(name), table.head});
      append_length(bytes, table.records->size());
      for (const auto& [key, value] : *table.records)
        append_record(bytes, {key, value});
    }
    const auto dir = disk.lock();
    return dir ? write_checked_file(*dir, memory_database_file, std::move(bytes))
               : error{errc::stopping, "the node is stopped"};
  }

  const std::weak_ptr<directory> disk;
  std::mutex mutex;
  std::map<uint64_t, saved> tables;
  uint64_t saves = 0;
};

class memory_cursor final : public table_cursor {
public:
  memory_cursor(const memory_content& of, std::string_view end) : of_{of}, end_{end} {}

  result<void> seek(std::string_view from) override {
    at_ = of_.records->lower_bound(from);
    return of_.touch_to_read();
  }
  result<void> advance() override {
    ++at_;
    return {};
  }
  [[nodiscard]] std::optional<table_record> current() const override {
    if (at_ == of_.records->end() || at_->first >= end_)
      return std::nullopt;
    return table_record{at_->first, at_->second};
  }

private:
  const memory_content& of_;
  const std::string end_;
  record_map::const_iterator at_;
};

class memory_table final : public database_table {
public:
  memory_table(memory_content content, std::shared_ptr<memory_store> store)
    : content_{std::move(content)}, store_{std::move(store)}, bytes_{bytes_in({"", end_of_keys})} {}

  [[nodiscard]] result<std::optional<std::string>> find(std::string_view key) const override {
    if (auto read = content_.touch_to_read(); !read)
      return read.reason();
    const auto found = content_.records->find(key);
    return found != content_.records->end() ? std::optional{found->second} : std::nullopt;
  }
  [[nodiscard]] std::unique_ptr<table_cursor> make_cursor(std::string_view end) const override {
    return std::make_unique<memory_cursor>(content_, end);
  }

  result<void> write(std::span<const table_record> records) override {
    if (auto begun = begin_change(); !begun)
      return begun;
    for (const auto& [key, value] : records) {
      erase({key, std::string{key} + '\0'});
      if (value) {
        content_.records->emplace(key, *value);
        bytes_ += key.size() + value->size();
      }
    }
    return {};
  }
  result<void> save(std::span<const table_record> records, uint64_t name,
                    std::string_view head) override {
    constexpr uint64_t saves_per_flush = 29; // RocksDB flushes by itself too.
    if (auto written = write(records); !written)
      return written;
    const std::lock_guard guard{store_->mutex};
    store_->tables.insert_or_assign(name, memory_store::saved{std::string{head}, content_.records});
    if (++store_->saves % saves_per_flush == 0)
      static_cast<void>(store_->flush());
    return {};
  }
  result<void> load(const record_source& next) override {
    for (;;) {
      const auto records = next();
      if (!records || records->empty())
        return records ? result<void>{} : records.reason();
      if (auto written = write(*records); !written)
        return written;
    }
  }
  result<void> reclaim(std::span<const key_range> erased) override {
    if (auto begun = begin_change(); !begun)
      return begun;
    for (const auto keys : erased)
      erase(keys);
    return {};
  }

  [[nodiscard]] bool is_writable() const noexcept override { return true; }
  [[nodiscard]] std::shared_ptr<const table_reader> freeze() const override {
    return std::make_shared<memory_table>(content_, store_);
  }
  [[nodiscard]] uint64_t bytes_in(key_range keys) const override {
    uint64_t sum = 0;
    const auto& all = *content_.records;
    for (auto next = all.lower_bound(keys.from); next != all.end() && next->first < keys.end;
         ++next)
      sum += next->first.size() + next->second.size();
    return sum;
  }
  [[nodiscard]] uint64_t bytes() const noexcept override { return bytes_; }

private:
  result<void> begin_change() {
    const std::byte any{};
    if (auto written = content_.touched->write_at(0, {&any, 1}); !written)
      return error{errc::no_space, written.reason().what};
    if (content_.records.use_count() > 1) // A copy has them too.
      content_.records = std::make_shared<record_map>(*content_.records);
    return {};
  }
  void erase(key_range keys) {
    auto& all = *content_.records;
    bytes_ -= bytes_in(keys);
    all.erase(all.lower_bound(keys.from), all.lower_bound(keys.end));
  }

  memory_content content_;
  const std::shared_ptr<memory_store> store_;
  uint64_t bytes_;
};

class memory_database final : public database {
public:
  explicit memory_database(std::weak_ptr<directory> disk)
    : store_{std::make_shared<memory_store>(std::move(disk))} {}

  result<std::shared_ptr<database_table>> make_table() override {
    return table_of(std::make_shared<record_map>());
  }
  result<std::optional<saved_table>> find(uint64_t name) override {
    const std::lock_guard guard{store_->mutex};
    const auto found = store_->tables.find(name);
    if (found == store_->tables.end())
      return std::optional<saved_table>{};
    auto table = table_of(found->second.records);
    return table ? result{std::optional{saved_table{found->second.head, *table}}} : table.reason();
  }
  result<table_names> names() override {
    const std::lock_guard guard{store_->mutex};
    return std::views::keys(store_->tables) | std::ranges::to<table_names>();
  }
  void forget(uint64_t name) override {
    const std::lock_guard guard{store_->mutex};
    store_->tables.erase(name);
  }
  void keep_only(const table_names& wanted, const table_names& /*needed*/) override {
    const std::lock_guard guard{store_->mutex};
    std::erase_if(store_->tables, [&](const auto& x) { return !wanted.contains(x.first); });
  }
  result<table_names> sync() override {
    const auto all = names();
    const std::lock_guard guard{store_->mutex};
    const auto flushed = store_->flush();
    return flushed ? all : flushed.reason();
  }
  void on_failure(std::function<void()> /*listener*/) override {}
  [[nodiscard]] bool is_checking() const noexcept override { return false; }
  [[nodiscard]] bool has_deleted_files() const noexcept override { return false; }
  void look_for_deleted_files() override {}
  void close() override {}
  [[nodiscard]] uint64_t room_needed() const noexcept override { return 0; }

private:
  result<std::shared_ptr<database_table>> table_of(std::shared_ptr<record_map> records) const {
    const auto dir = store_->disk.lock();
    if (!dir)
      return error{errc::stopping, "the node is stopped"};
    auto touched = make_scratch_file(*dir);
    if (!touched)
      return error{errc::no_space, touched.reason().what};
    return std::shared_ptr<database_table>{std::make_shared<memory_table>(
      memory_content{std::move(records), *std::move(touched)}, store_)};
  }

  const std::shared_ptr<memory_store> store_;
};

} // namespace

std::unique_ptr<database> make_memory_database(std::weak_ptr<directory> disk) {
  return std::make_unique<memory_database>(std::move(disk));
}

} // namespace caucus::persistence
