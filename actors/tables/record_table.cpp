#include "actors/tables/record_table.hpp"

#include "actors/workers/worker.hpp"

#include <cstring>
#include <deque>

namespace caucus::tables {

namespace {

/// A node of the map, and the allocator's share.
constexpr uint64_t change_overhead_bytes = 128;
/// Each run is so many times larger than all newer ones together, which keeps their number small.
constexpr uint64_t run_growth = 3;
/// A snapshot has its records in chunks. Each but the last ends with the record that reaches this.
constexpr size_t table_chunk_bytes = size_t{64} << 10;
constexpr size_t read_bytes_max = size_t{8} << 20;
/// So much may a table keep before it takes a share of the memory budget.
constexpr uint64_t small_table_bytes = 4096;

uint64_t memory_of(std::string_view key, const record_table::value& x) {
  return change_overhead_bytes + key.size() + (x ? x->size() : 0);
}

result<void> write_chunk(snapshot_sink& into, std::string& records) {
  const auto size = static_cast<uint32_t>(records.size());
  auto written = into.write(std::as_bytes(std::span{&size, 1}));
  if (written && size != 0)
    written = into.write(std::as_bytes(std::span{records}));
  records.clear();
  return written;
}

/// Leaves `records` empty behind the last chunk.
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

} // namespace

void table_content::merge(std::string_view from, size_t first_run,
                          const std::function<bool(const record&)>& visit) const {
  std::deque<sorted_run::cursor> cursors; // The newest first.
  for (auto i = runs.size(); i > first_run; --i)
    cursors.emplace_back(*runs[i - 1], from);
  std::vector<record> sorted;
  if (from < first_ordered_key)
    for (const auto& [key, value] : changes)
      if (key >= from)
        sorted.push_back({key, value});
  std::ranges::sort(sorted, {}, &record::key);
  auto ordered = ordered_changes.lower_bound(from); // These follow all of `sorted`.
  for (auto change = sorted.begin();;) {
    std::optional<record> next;
    sorted_run::cursor* source = nullptr;
    if (change != sorted.end())
      next = *change;
    else if (ordered != ordered_changes.end())
      next = record{ordered->first, ordered->second};
    for (auto& x : cursors) {
      if (next && x.current() && x.current()->key == next->key)
        x.advance(); // A newer record hides this one.
      if (x.current() && (!next || x.current()->key < next->key)) {
        next = x.current();
        source = &x;
      }
    }
    if (!next || !visit(*next))
      return;
    if (source != nullptr)
      source->advance();
    else if (change != sorted.end())
      ++change;
    else
      ++ordered;
  }
}

result<void> table_content::write(snapshot_sink& into) const {
  std::string records;
  result<void> written;
  try {
    merge("", 0, [&](const record& x) {
      if (x.value)
        append_record(records, x);
      if (records.size() >= table_chunk_bytes)
        written = write_chunk(into, records);
      return written.ok();
    });
  } catch (const disk_failure& why) {
    return error{errc::io_failed, why.what()};
  }
  if (written && !records.empty())
    written = write_chunk(into, records);
  return written ? write_chunk(into, records) : written;
}

record_table::record_table(std::shared_ptr<scratch_space> space, bool may_stay_small)
  : space_{std::move(space)} {
  if (!may_stay_small)
    take_share();
}

void record_table::take_share() {
  if (space_ && !std::exchange(has_share_, true))
    space_->add_table();
}

record_table::~record_table() {
  if (has_share_)
    space_->remove_table();
}

record_table::value record_table::find(std::string_view key) const {
  if (is_ordered(key)) {
    if (const auto change = content_.ordered_changes.find(key);
        change != content_.ordered_changes.end())
      return change->second;
  } else if (const auto change = content_.changes.find(key); change != content_.changes.end()) {
    return change->second;
  }
  const auto checksum = checksum_of(key);
  for (auto i = content_.runs.size(); i > 0; --i)
    if (const auto& run = *content_.runs[i - 1]; run.may_contain(key, checksum))
      if (const auto found = run.find(key, buffer_))
        return found->value ? value{*found->value} : std::nullopt;
  return std::nullopt;
}

bool record_table::may_be_in_runs(std::string_view key) const {
  return std::any_of(
    content_.runs.begin(), content_.runs.end(),
    [key, checksum = checksum_of(key)](auto& x) { return x->may_contain(key, checksum); });
}

void record_table::replace(std::string_view key, const value& before, value after) {
  if (before == after)
    return;
  size_ = size_ + (after ? 1 : 0) - (before ? 1 : 0);
  digest_ += (after ? digest_of(key, *after) : 0) - (before ? digest_of(key, *before) : 0);
  if (is_ordered(key))
    add_change(content_.ordered_changes, key, std::move(after));
  else
    add_change(content_.changes, key, std::move(after));
}

template <class Changes>
void record_table::add_change(Changes& changes, std::string_view key, value after) {
  auto change = changes.find(key);
  if (change != changes.end())
    changes_bytes_ -= memory_of(key, change->second);
  else
    change = changes.emplace(key, std::nullopt).first;
  if (!after && !may_be_in_runs(key)) {
    changes.erase(change);
    return;
  }
  changes_bytes_ += memory_of(key, after);
  if (after && after->capacity() > after->size() + change_overhead_bytes / 4)
    after->shrink_to_fit(); // Only its size is counted.
  change->second = std::move(after);
  if (changes_bytes_ > small_table_bytes)
    take_share();
  // A full disk is no reason to stop: the node soon takes no more entries (ADR 0013).
  if (has_share_ && changes_bytes_ > unflushed_bytes_ + space_->share_bytes())
    unflushed_bytes_ = flush() ? 0 : changes_bytes_;
}

result<void> record_table::flush() {
  worker::step_aside();
  auto& runs = content_.runs;
  auto first = runs.size();
  auto bytes =
    changes_bytes_
    - (content_.changes.size() + content_.ordered_changes.size()) * change_overhead_bytes;
  while (first > 0 && runs[first - 1]->bytes() <= run_growth * bytes)
    bytes += runs[--first]->bytes();
  sorted_run::builder builder{space_.get()};
  result<void> added;
  content_.merge("", first, [&](const record& x) {
    if (x.value || first != 0) // Otherwise there is nothing older to hide.
      added = builder.add(x);
    return added.ok();
  });
  auto run = added ? builder.finish() : added.reason();
  if (!run)
    return run.reason();
  runs.resize(first);
  if ((*run)->bytes() != 0)
    runs.push_back(*std::move(run));
  content_.changes.clear();
  content_.ordered_changes.clear();
  changes_bytes_ = 0;
  return {};
}

void record_table::scan(
  std::string_view from,
  const std::function<bool(std::string_view, std::string_view)>& visit) const {
  content_.merge(from, 0, [&](const record& x) { return !x.value || visit(x.key, *x.value); });
}

void record_table::scan_prefix(std::string_view prefix,
                               const std::function<bool(std::string_view, std::string_view)>& visit,
                               std::string_view from) const {
  content_.merge(std::max(prefix, from), 0, [&](const record& x) {
    return x.key.starts_with(prefix) && (!x.value || visit(x.key, *x.value));
  });
}

result<void> record_table::restore(snapshot_source& from, const record_visitor& visit) {
  content_ = {};
  size_ = digest_ = changes_bytes_ = unflushed_bytes_ = 0;
  sorted_run::builder builder{space_.get()};
  std::string records;
  std::string last_key;
  do {
    if (auto done = read_chunk(from, records); !done)
      return done;
    if (records.size() > small_table_bytes)
      take_share();
    std::string_view previous{last_key};
    for (std::string_view rest{records}; !rest.empty();) {
      const auto* begin = rest.data();
      const auto next = take_record(rest);
      if (!next || !next->value || next->key <= previous)
        return error{errc::malformed, "its records don't decode, or aren't in order"};
      if (auto added = builder.add(*next, {begin, rest.data()}); !added)
        return added;
      if (visit)
        visit(*next);
      previous = next->key;
      ++size_;
      digest_ += digest_of(next->key, *next->value);
    }
    last_key = std::string{previous};
  } while (!records.empty());
  auto run = builder.finish();
  if (!run)
    return run.reason();
  if (size_ != 0)
    content_.runs.push_back(*std::move(run));
  return {};
}

uint64_t record_table::memory_bytes() const noexcept {
  auto bytes = changes_bytes_;
  for (const auto& run : content_.runs)
    bytes += run->memory_bytes();
  return bytes;
}

uint64_t record_table::file_bytes() const noexcept {
  uint64_t bytes = 0;
  for (const auto& run : content_.runs)
    bytes += run->file_bytes();
  return bytes;
}

} // namespace caucus::tables
