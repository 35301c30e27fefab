#include "actors/tables/record_table.hpp"

#include "actors/workers/worker.hpp"

#include <chrono>
#include <cstring>

namespace caucus::tables {

namespace {

/// A node of the map, and the allocator's share.
constexpr uint64_t change_overhead_bytes = 128;
/// Each run is so many times larger than all newer ones together, which keeps their number small.
constexpr uint64_t run_growth = 3;
/// With so many runs, a table no longer leaves its merges to the background.
constexpr size_t many_runs = 7;
/// A read from the page cache takes a few microseconds.
constexpr std::chrono::microseconds slow_read_time{40};
constexpr uint32_t quick_reads_after_slow = 64;
/// So much may a table keep before it takes a share of the memory budget.
constexpr uint64_t small_table_bytes = 4096;

/// Like `try_emplace`, but it copies only a new key.
template <class Changes>
std::pair<typename Changes::iterator, bool> find_or_add_change(Changes& changes,
                                                               std::string_view key) {
  auto place = changes.end();
  if constexpr (requires { changes.lower_bound(key); }) {
    if (!changes.empty() && key <= changes.rbegin()->first)
      place = changes.lower_bound(key);
  } else {
    place = changes.find(key);
  }
  if (place != changes.end() && place->first == key)
    return {place, false};
  return {changes.emplace_hint(place, key, std::nullopt), true};
}

uint64_t memory_of(std::string_view key, const record_table::value& x) {
  return change_overhead_bytes + key.size() + (x ? x->size() : 0);
}

} // namespace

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

const record_table::value* record_table::find_change(std::string_view key) const {
  const auto find_among = [key](const auto& changes) {
    const auto change = changes.find(key);
    return change != changes.end() ? &change->second : nullptr;
  };
  return is_ordered(key) ? find_among(content_.ordered_changes) : find_among(content_.changes);
}

record_table::value record_table::find(std::string_view key) const {
  if (quick_reads_needed_ > 0)
    --quick_reads_needed_;
  if (const auto* change = find_change(key))
    return *change;
  const auto checksum = checksum_of(key);
  for (auto i = content_.runs.size(); i > 0; --i)
    if (const auto& run = *content_.runs[i - 1]; run.may_contain(key, checksum))
      if (const auto found = find_in(run, key))
        return found->value ? value{*found->value} : std::nullopt;
  return std::nullopt;
}

std::optional<record> record_table::find_in(const sorted_run& run, std::string_view key) const {
  if (run.file_bytes() == 0)
    return run.find(key, buffer_);
  const auto began = std::chrono::steady_clock::now();
  auto found = run.find(key, buffer_);
  if (std::chrono::steady_clock::now() - began >= slow_read_time)
    quick_reads_needed_ = quick_reads_after_slow;
  return found;
}

void record_table::read_ahead(std::string_view key) const {
  if (const auto* run = find_change(key) == nullptr ? newest_run_for(key) : nullptr)
    run->read_ahead(key);
}

const sorted_run* record_table::newest_run_for(std::string_view key) const {
  const auto run = std::find_if(
    content_.runs.rbegin(), content_.runs.rend(),
    [key, checksum = checksum_of(key)](auto& x) { return x->may_contain(key, checksum); });
  return run != content_.runs.rend() ? run->get() : nullptr;
}

void record_table::replace(std::string_view key, const value& before, value after) {
  if (before == after)
    return;
  size_ = size_ + (after ? 1 : 0) - (before ? 1 : 0);
  digest_ += (after ? digest_of(key, *after) : 0) - (before ? digest_of(key, *before) : 0);
  write(key, std::move(after));
}

void record_table::erase_front(const std::string& prefix, record_list records) {
  constexpr size_t ranges_max = 4096;
  if (content_.discarded.size() >= ranges_max) {
    for (const auto& [key, before] : records)
      replace(key, before, {});
    return;
  }
  for (const auto& [key, before] : records) {
    --size_;
    digest_ -= digest_of(key, before);
    erased_bytes_ += key.size() + before.size();
  }
  discard(prefix, records.back().first + '\0');
  may_need_merge_ = has_share_ && space_->has_merge_threads();
  continue_merging();
}

void record_table::expect_scans() const {
  writes_with_order_ = 0;
  if (order_)
    return;
  order_ = std::make_unique<change_order>();
  for (const auto& [key, change] : content_.changes)
    order_->emplace(key, &change);
}

void record_table::write(std::string_view key, value after) {
  constexpr uint64_t writes_until_order_ends = 20'000;
  if (after)
    empty_ranges_.remove(key);
  if (order_ && ++writes_with_order_ > writes_until_order_ends)
    order_.reset();
  if (is_ordered(key))
    add_change(content_.ordered_changes, key, std::move(after));
  else
    add_change(content_.changes, key, std::move(after));
  continue_merging();
}

void record_table::continue_merging() {
  if (merge_ && merge_->is_done())
    finish_merge();
  if (may_need_merge_ && !merge_ && space_->has_free_merge_thread())
    begin_merge();
}

template <class Changes>
void record_table::add_change(Changes& changes, std::string_view key, value after) {
  const auto [change, is_new] = find_or_add_change(changes, key);
  if (!is_new)
    changes_bytes_ -= memory_of(key, change->second);
  else if (order_ && !is_ordered(key))
    order_->emplace(change->first, &change->second);
  if (!after && newest_run_for(key) == nullptr) {
    if (order_)
      order_->erase(key);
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
  const auto& runs = content_.runs;
  space_->report_if_few_files();
  const size_t runs_max = space_->runs_per_table();
  const auto has_many_runs = [&] { return runs.size() >= std::min(runs_max, many_runs); };
  if (merge_ && has_many_runs())
    finish_merge();
  const bool merges_in_background = space_->has_merge_threads() && !has_many_runs();
  const auto changes = content_.changes.size() + content_.ordered_changes.size();
  const auto bytes = changes_bytes_ - changes * change_overhead_bytes;
  const auto first = std::min(
    runs_max - 1, first_to_merge(bytes, merges_in_background ? space_->share_bytes() : UINT64_MAX));
  auto run = content_.make_run(space_.get(), first);
  if (!run)
    return run.reason();
  replace_runs(first, runs.size(), *std::move(run));
  may_need_merge_ = merges_in_background;
  order_.reset();
  content_.changes.clear();
  content_.ordered_changes.clear();
  changes_bytes_ = 0;
  return {};
}

size_t record_table::first_to_merge(uint64_t bytes, uint64_t bytes_max) const {
  auto first = content_.runs.size();
  uint64_t older_bytes = 0;
  // A large run can follow small ones whose merge was postponed, so all runs are considered.
  for (auto i = first; i > (merge_ ? merge_->end() : 0); --i) {
    const auto next = content_.runs[i - 1]->bytes();
    if (older_bytes + next > bytes_max)
      break;
    if (next <= run_growth * (bytes + older_bytes))
      first = i - 1;
    older_bytes += next;
  }
  return first;
}

void record_table::begin_merge() {
  const auto& runs = content_.runs;
  const auto first = 2 * erased_bytes_ > file_bytes() ? 0 : first_to_merge(0);
  if (first < runs.size())
    merge_ = background_merge::try_begin(*space_, content_, first);
  if (merge_ && first == 0)
    erased_bytes_ = 0;
  may_need_merge_ = first < runs.size() && !merge_;
}

void record_table::finish_merge() {
  worker::step_aside();
  auto merge = std::move(merge_);
  auto replaced = content_.runs;
  if (auto run = merge->take()) // Otherwise the disk is full, and the next flush tries again.
    replace_runs(merge->first(), merge->end(), *std::move(run));
  merge.reset();
  closing_ = close_in_background(std::move(replaced));
}

void record_table::replace_runs(size_t first, size_t end, run_ptr merged) {
  auto& runs = content_.runs;
  const auto gap = runs.erase(runs.begin() + static_cast<ptrdiff_t>(first),
                              runs.begin() + static_cast<ptrdiff_t>(end));
  if (merged->bytes() != 0)
    runs.insert(gap, std::move(merged));
}

void record_table::scan(std::string_view from, const visitor& visit) const {
  content_.merge(from, 0, [&](const record& x) { return !x.value || visit(x.key, *x.value); });
}

void record_table::scan_prefix(std::string_view prefix, const visitor& visit,
                               std::string_view from) const {
  content_.merge(
    std::max(prefix, from), 0,
    [&](const record& x) {
      return x.key.starts_with(prefix) && (!x.value || visit(x.key, *x.value));
    },
    order_.get());
}

void record_table::scan_range(const std::string& from, const std::string& end,
                              const visitor& visit) const {
  constexpr size_t erased_keys_worth_noting = 8;
  size_t erased = 0;
  std::optional<std::string> first_found;
  content_.merge(empty_ranges_.skip(from), 0, [&](const record& x) {
    if (x.key >= end)
      return false;
    if (!first_found && x.value)
      first_found = x.key;
    erased += first_found ? 0 : 1;
    return !x.value || visit(x.key, *x.value);
  });
  if (erased >= erased_keys_worth_noting)
    empty_ranges_.add(from, first_found.value_or(end));
}

void record_table::copy_range(const std::string& from, const std::string& end,
                              table_content& into) const {
  const auto& changes = content_.ordered_changes;
  into.ordered_changes.insert(changes.lower_bound(from), changes.lower_bound(end));
  into.runs = content_.runs;
}

void record_table::release_share() {
  if (!std::exchange(has_share_, false))
    return;
  clear();
  space_->remove_table();
}

void record_table::clear() {
  merge_.reset();
  empty_ranges_ = {};
  order_.reset();
  content_ = {};
  size_ = digest_ = changes_bytes_ = unflushed_bytes_ = erased_bytes_ = 0;
  may_need_merge_ = false;
}

result<void> record_table::restore(snapshot_source& from, const record_visitor& visit) {
  clear();
  sorted_run::builder builder{space_.get()};
  std::string records;
  std::string last_key;
  do {
    if (auto done = read_chunk(from, records); !done)
      return done;
    if (records.size() > small_table_bytes)
      take_share();
    std::string_view previous{last_key};
    auto added = builder.add_encoded(records, [&](const record& x) {
      if (!x.value || x.key <= previous)
        return false;
      previous = x.key;
      if (visit)
        visit(x);
      if (!is_derived(x.key)) {
        ++size_;
        digest_ += digest_of(x.key, *x.value);
      }
      return true;
    });
    if (!added)
      return added;
    last_key = std::string{previous};
  } while (!records.empty());
  auto run = builder.finish();
  if (!run)
    return run.reason();
  if ((*run)->bytes() != 0)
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
