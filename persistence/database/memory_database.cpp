#include "persistence/database/memory_database.hpp"

#include "persistence/database/scratch_files.hpp"

#include <map>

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
  explicit memory_table(memory_content content) : content_{std::move(content)} {}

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

  [[nodiscard]] std::shared_ptr<const table_reader> freeze() const override {
    return std::make_shared<memory_table>(content_);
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
    if (content_.records.use_count() > 1) // A frozen copy has them too.
      content_.records = std::make_shared<record_map>(*content_.records);
    return {};
  }
  void erase(key_range keys) {
    auto& all = *content_.records;
    bytes_ -= bytes_in(keys);
    all.erase(all.lower_bound(keys.from), all.lower_bound(keys.end));
  }

  memory_content content_;
  uint64_t bytes_ = 0;
};

class memory_database final : public database {
public:
  explicit memory_database(std::weak_ptr<directory> disk) : disk_{std::move(disk)} {}

  result<std::shared_ptr<database_table>> make_table() override {
    auto touched = make_scratch_file(disk_);
    if (!touched)
      return error{errc::no_space, touched.reason().what};
    return std::shared_ptr<database_table>{std::make_shared<memory_table>(
      memory_content{std::make_shared<record_map>(), *std::move(touched)})};
  }
  [[nodiscard]] uint64_t room_needed() const noexcept override { return 0; }

private:
  const std::weak_ptr<directory> disk_;
};

} // namespace

std::unique_ptr<database> make_memory_database(std::weak_ptr<directory> disk) {
  return std::make_unique<memory_database>(std::move(disk));
}

} // namespace caucus::persistence
