#include "actors/records/record_table.hpp"

#include "actors/records/saved_source.hpp"
#include "actors/workers/thrown.hpp"
#include "actors/workers/worker.hpp"
#include "persistence/database/table_copies.hpp"

namespace caucus::records {

namespace {

/// The nodes of both maps, and the allocator's share.
constexpr uint64_t change_overhead_bytes = 192;
/// What a record takes in the database besides its key and value.
constexpr uint64_t stored_overhead_bytes = 16;
constexpr uint64_t flush_batch_bytes = uint64_t{1} << 20;
/// So much of a snapshot stays in memory, so that a small node never opens its database.
constexpr uint64_t restored_in_memory_max = uint64_t{4} << 20;
constexpr uint64_t unsaved_bytes_max = uint64_t{1} << 20;
/// The keys and values of one save are in memory three times.
constexpr uint64_t saved_batch_bytes = uint64_t{8} << 20;
constexpr uint64_t garbage_bytes_min = uint64_t{256} << 10;

uint64_t memory_of(std::string_view key, const record_table::value& x) {
  return change_overhead_bytes + key.size() + (x ? x->size() : 0);
}

class table_view final : public snapshot_view {
public:
  table_view(table_content content, std::shared_ptr<memory_pool> pool, uint64_t bytes)
    : content_{std::move(content)}, share_{std::move(pool), memory_pool::share::never_asked} {
    share_.set_bytes(bytes);
  }

  result<void> write(snapshot_sink& into) const override { return content_.write(into); }

private:
  const table_content content_;
  memory_pool::share share_;
};

/// Gives the records of a snapshot chunk by chunk, and checks their order.
class chunk_reader {
public:
  explicit chunk_reader(snapshot_source& from) : from_{from} {}

  result<std::span<const record>> next() {
    if (!records_.empty())
      last_key_ = records_.back().key;
    records_.clear();
    if (auto done = read_chunk(from_, bytes_); !done)
      return done.reason();
    for (std::string_view rest{bytes_}; !rest.empty();) {
      const auto x = take_record(rest);
      const std::string_view previous = records_.empty() ? last_key_ : records_.back().key;
      if (!x || !x->value || x->key <= previous || x->key >= end_of_keys)
        return error{errc::malformed, "its records don't decode"};
      records_.push_back(*x);
    }
    return std::span<const record>{records_};
  }

private:
  snapshot_source& from_;
  std::string bytes_;
  std::string last_key_;
  std::vector<record> records_;
};

} // namespace

record_table::value record_table::find(std::string_view key) const {
  if (const auto found = by_key_.find(key); found != by_key_.end())
    return found->second->second.content;
  if (!stored_)
    return std::nullopt;
  if (const auto* known = reads_.find(key))
    return *known;
  auto found = content_.find_stored(key);
  reads_.add(key, found);
  return found;
}

void record_table::count(std::string_view key, std::string_view content) {
  ++size_;
  bytes_ += key.size() + content.size();
  digest_ += digest_of(key, content);
}

void record_table::uncount(std::string_view key, std::string_view content) {
  --size_;
  bytes_ -= key.size() + content.size();
  digest_ -= digest_of(key, content);
}

void record_table::replace(std::string_view key, const value& before, value after) {
  if (before == after)
    return;
  if (before)
    uncount(key, *before);
  if (after)
    count(key, *after);
  write(key, std::move(after), before ? key.size() + before->size() : 0);
}

void record_table::write(std::string_view key, value after, std::optional<uint64_t> bytes_before) {
  const auto found = by_key_.find(key);
  const auto change =
    found != by_key_.end() ? found->second : add_change(key, stored_ && bytes_before != 0);
  auto& [content, may_be_stored] = change->second;
  if (after) {
    empty_ranges_.remove(key);
    if (after->capacity() > after->size() + change_overhead_bytes / 4)
      after->shrink_to_fit(); // Only its size is counted.
  }
  if (const auto before = bytes_before.value_or(key.size()); may_be_stored)
    garbage_bytes_ += after ? before - std::min(before, 2 * (key.size() + after->size()))
                            : before + stored_overhead_bytes;
  changes_bytes_ += memory_of(key, after) - memory_of(key, content);
  content = std::move(after);
  if (!content && !may_be_stored)
    remove_change(change);
  after_change();
}

record_table::change_map::iterator record_table::add_change(std::string_view key,
                                                            bool may_be_stored) {
  reads_.remove(key);
  auto& changes = content_.changes;
  const auto added =
    changes.emplace_hint(changes.end(), key, table_content::change{{}, may_be_stored});
  by_key_.emplace(added->first, added);
  changes_bytes_ += memory_of(key, {});
  return added;
}

record_table::change_map::iterator record_table::remove_change(change_map::iterator which) {
  changes_bytes_ -= memory_of(which->first, which->second.content);
  by_key_.erase(which->first);
  return content_.changes.erase(which);
}

void record_table::discard(const std::string& from, std::string end) {
  auto& changes = content_.changes;
  for (auto next = changes.lower_bound(from); next != changes.end() && next->first < end;)
    next = remove_change(next);
  if (stored_ && from < end) {
    auto& known_end = content_.discarded.try_emplace(from, from).first->second;
    if (known_end < end) {
      garbage_bytes_ += stored_->bytes_in({known_end, end});
      known_end = std::move(end);
    }
  }
  after_change();
}

void record_table::erase_front(const std::string& /*prefix*/, record_list records) {
  for (const auto& [key, before] : records)
    replace(key, before, {});
}

void record_table::after_change() {
  share_.set_bytes(changes_bytes_);
  if (!is_saved_ && has_much_garbage())
    try_on_disk([this] { return reclaim(); });
  release_memory();
}

bool record_table::is_large() const noexcept { return stored_ || bytes_ > unsaved_bytes_max; }

bool record_table::has_full_batch() const noexcept {
  return changes_bytes_ - content_.changes.size() * change_overhead_bytes > saved_batch_bytes;
}

// Reclaiming rewrites the whole table, so it waits until a quarter of that is garbage.
bool record_table::has_much_garbage() const noexcept {
  return garbage_bytes_ > garbage_bytes_min && garbage_bytes_ > std::max(bytes_, file_bytes()) / 4;
}

void record_table::release_memory() {
  reads_.release_memory();
  if (!is_saved_ && share_.should_release())
    end_release(try_on_disk([this] { return flush(); }));
}

void record_table::end_release(bool has_written) {
  share_.on_released(changes_bytes_);
  if (!has_written && !space_->memory->has_room_for(0))
    space_->resources.on_no_room(space_->database->room_needed(), true);
}

std::optional<uint64_t>
record_table::save(persistence::state_slot& into,
                   const std::function<persistence::saved_state()>& describe) {
  const bool is_asked = share_.should_release();
  std::optional<uint64_t> saved_bytes;
  try_on_disk([&]() -> result<void> {
    auto done = open_stored();
    if (done && !is_saved_ && has_full_batch())
      done = flush();
    if (!done)
      return done;
    auto state = describe();
    state.summary = {size_, bytes_, digest_, garbage_bytes_};
    state.discarded = content_.discarded;
    state.table = stored_;
    std::vector<record> batch;
    for (const auto& [key, change] : content_.changes)
      batch.push_back({key, change.content});
    if (done = into.save(state, batch); !done)
      return done;
    is_saved_ = true;
    saved_bytes = state.bytes();
    drop_changes(!is_asked && !has_full_batch());
    return has_much_garbage() ? reclaim() : done;
  });
  if (is_asked)
    end_release(saved_bytes.has_value());
  return saved_bytes;
}

void record_table::drop_changes(bool keeps_values) {
  by_key_ = decltype(by_key_){};
  empty_ranges_ = {};
  share_.set_bytes(changes_bytes_ = 0);
  for (auto changes = std::exchange(content_.changes, {}); keeps_values && !changes.empty();)
    if (const auto x = changes.extract(changes.begin()); x.mapped().content)
      reads_.add(x.key(), x.mapped().content);
}

bool record_table::try_on_disk(const std::function<result<void>()>& step) {
  if (!space_->resources.may_have_room())
    return false;
  worker::step_aside();
  const auto done = step();
  share_.set_bytes(changes_bytes_);
  if (!done && done.reason().code != errc::no_space)
    throw disk_failure{done.reason().what};
  if (!done)
    space_->resources.on_no_room(space_->database->room_needed(), false);
  return done.ok();
}

result<void> record_table::open_stored() {
  if (stored_)
    return {};
  auto made = space_->database->make_table();
  if (!made)
    return made.reason();
  content_.stored = stored_ = *std::move(made);
  return {};
}

result<void> record_table::flush() {
  auto& changes = content_.changes;
  std::vector<record> batch;
  while (!changes.empty()) {
    batch.clear();
    auto end = changes.begin();
    for (uint64_t bytes = 0; end != changes.end() && bytes < flush_batch_bytes; ++end) {
      batch.push_back({end->first, end->second.content});
      bytes += memory_of(end->first, end->second.content);
    }
    auto written = open_stored();
    if (written)
      written = stored_->write(batch);
    if (!written)
      return written;
    for (auto next = changes.begin(); next != end;)
      next = remove_change(next);
  }
  drop_changes(false);
  return {};
}

result<void> record_table::reclaim() {
  std::vector<persistence::key_range> ranges;
  for (const auto& [from, end] : content_.discarded)
    ranges.push_back({from, end});
  auto done = flush();
  if (done)
    done = stored_->reclaim(ranges);
  if (done)
    garbage_bytes_ = 0;
  return done;
}

void record_table::copy_range(const std::string& from, const std::string& end,
                              table_content& into) const {
  into.changes.insert(content_.changes.lower_bound(from), content_.changes.lower_bound(end));
  if (stored_ && !into.stored)
    into.stored = stored_->freeze();
}

std::unique_ptr<snapshot_view> record_table::take_view() {
  if (space_ && !is_saved_ && !space_->memory->has_room_for(changes_bytes_))
    try_on_disk([this] { return flush(); });
  auto copy = content_;
  copy.stored = stored_ ? stored_->freeze() : nullptr;
  return std::make_unique<table_view>(std::move(copy), pool(), changes_bytes_);
}

void record_table::clear() {
  by_key_ = decltype(by_key_){};
  content_ = {};
  stored_.reset();
  is_saved_ = false;
  reads_.clear();
  empty_ranges_ = {};
  size_ = bytes_ = digest_ = changes_bytes_ = garbage_bytes_ = 0;
  share_.on_released(0);
}

result<void> record_table::adopt(const persistence::saved_state& state) {
  size_ = state.summary.size;
  bytes_ = state.summary.bytes;
  digest_ = state.summary.digest;
  content_.discarded = state.discarded;
  if (state.table->is_writable()) {
    garbage_bytes_ = state.summary.garbage_bytes;
    content_.stored = stored_ = state.table;
    is_saved_ = true;
    return {};
  }
  if (auto opened = open_stored(); !opened)
    return opened;
  auto copied = persistence::copy_records(*state.table, *stored_, space_->resources.is_stopping);
  if (!copied && copied.reason().code != errc::no_space)
    throw disk_failure{copied.reason().what};
  return copied;
}

result<void> record_table::restore(snapshot_source& from, const record_visitor& visit) {
  clear();
  if (const auto* saved = dynamic_cast<const saved_source*>(&from))
    return adopt(saved->state);
  chunk_reader chunks{from};
  const auto read = [&] {
    auto some = chunks.next();
    for (const auto& x : some ? *some : std::span<const record>{}) {
      if (visit)
        visit(x);
      if (!is_derived(x.key))
        count(x.key, *x.value);
    }
    return some;
  };
  auto some = read();
  for (; some && !some->empty(); some = read()) {
    uint64_t more = 0;
    for (const auto& x : *some)
      more += change_overhead_bytes + x.key.size() + x.value->size();
    if (space_
        && (changes_bytes_ + more > restored_in_memory_max || !space_->memory->has_room_for(more)))
      break;
    for (const auto& x : *some)
      changes_bytes_ += add_change(x.key, false)->second.content.emplace(*x.value).size();
    share_.set_bytes(changes_bytes_);
  }
  if (!some || some->empty())
    return some ? result<void>{} : some.reason();
  if (auto opened = open_stored(); !opened)
    return opened;
  bool is_first = true;
  return stored_->load([&] { return std::exchange(is_first, false) ? some : read(); });
}

} // namespace caucus::records
