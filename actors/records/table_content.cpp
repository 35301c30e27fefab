#include "actors/records/table_content.hpp"

#include "actors/workers/thrown.hpp"

namespace caucus::records {

namespace {

constexpr size_t read_bytes_max = size_t{8} << 20;

void require_read(const result<void>& read) {
  if (!read)
    throw disk_failure{read.reason().what};
}

/// Reads the newest record of each key below an end, also if it says "erased".
class merging_cursor {
public:
  merging_cursor(const table_content& content, std::string_view end)
    : changes_{content.changes},
      end_{end},
      stored_{content.stored ? content.stored->make_cursor(end) : nullptr} {}

  void seek(std::string_view from) {
    change_ = changes_.lower_bound(from);
    if (stored_)
      require_read(stored_->seek(from));
  }
  [[nodiscard]] std::optional<record> current() const {
    const auto stored = stored_ ? stored_->current() : std::nullopt;
    if (change_ == changes_.end() || change_->first >= end_
        || (stored && stored->key < change_->first))
      return stored;
    return record{change_->first, change_->second.content};
  }
  /// `key` is that of the current record.
  void pass(std::string_view key) {
    if (change_ != changes_.end() && change_->first == key)
      ++change_;
    if (const auto stored = stored_ ? stored_->current() : std::nullopt;
        stored && stored->key == key)
      require_read(stored_->advance());
  }

private:
  const table_content::change_map& changes_;
  const std::string_view end_;
  const std::unique_ptr<persistence::table_cursor> stored_;
  table_content::change_map::const_iterator change_;
};

} // namespace

result<void> read_chunk(snapshot_source& from, std::string& records) {
  uint32_t size = 0;
  if (auto done = read_exactly(from, std::as_writable_bytes(std::span{&size, 1})); !done)
    return done;
  for (records.clear(); records.size() < size;) { // In pieces, because the size may be damaged.
    const auto before = records.size();
    records.resize(std::min<size_t>(size, before + read_bytes_max));
    if (auto done = read_exactly(from, std::as_writable_bytes(std::span{records}).subspan(before));
        !done)
      return done;
  }
  return {};
}

table_content::value table_content::find(std::string_view key) const {
  const auto found = changes.find(key);
  return found != changes.end() ? found->second.content : find_stored(key);
}

table_content::value table_content::find_stored(std::string_view key) const {
  if (!stored)
    return std::nullopt;
  auto found = stored->find(key);
  if (!found)
    throw disk_failure{found.reason().what};
  return *std::move(found);
}

void table_content::scan(std::string_view from, std::string_view end, const visitor& visit,
                         persistence::empty_ranges* known) const {
  const auto find_end = [known](auto key) {
    return known != nullptr ? known->find_end(key) : nullptr;
  };
  // Only erased changes are counted here. The database skips its own.
  std::string first_erased;
  uint64_t erased = 0;
  const auto end_erased_at = [&](std::string_view key) {
    if (std::exchange(erased, 0) >= persistence::empty_ranges::erased_keys_worth_noting
        && known != nullptr)
      known->add(first_erased, std::string{key});
  };
  merging_cursor at{*this, end};
  at.seek(from);
  while (const auto x = at.current()) {
    if (x->value) {
      end_erased_at(x->key);
      if (!visit(x->key, *x->value))
        return;
    } else if (erased++ == 0) {
      first_erased = x->key;
    }
    if (const auto* later = x->value ? nullptr : find_end(x->key))
      at.seek(*later);
    else
      at.pass(x->key);
  }
  end_erased_at(end);
}

result<void> table_content::write(snapshot_sink& into) const {
  const auto scan_range = [this](persistence::key_range keys, const visitor& visit) {
    scan(keys.from, keys.end, visit);
    return result<void>{};
  };
  try {
    return persistence::write_chunks(scan_range, discarded,
                                     std::bind_front(&snapshot_sink::write, &into));
  } catch (const disk_failure& why) {
    return error{errc::io_failed, why.what()};
  }
}

} // namespace caucus::records
