#include "apps/kv/store/key_space.hpp"

#include <algorithm>
#include <map>

namespace kv {

namespace {

/// No store makes revisions faster.
constexpr int64_t revisions_per_ms_max = 1000;
/// What a restore adds at least, in case that the clock is behind the backup's.
constexpr int64_t skipped_min = 1'000'000;
/// 2026-12-01. No store has skipped revisions before, so this stands for a backup of unknown age.
constexpr int64_t first_skip_ms = 1'796'083'200'000;

/// Of what only the history has.
uint64_t bytes_of(const change& x) {
  return record_overhead_bytes + (x.before ? bytes_of(*x.before) : 0);
}

} // namespace

key_space::key_space(stored_keys from) : revision_{from.revision}, compacted_{from.compacted} {
  std::map<std::string, record_ptr> later; // What the next change of a key replaced.
  for (auto& x : from.records) {
    bytes_ += bytes_of(*x);
    keys_[x->key] = std::move(x);
  }
  for (auto at = from.history.size(); at-- > 0;) {
    auto& x = from.history[at];
    revision_changes made{x.time_ms, std::vector<change>(x.changes.size())};
    for (auto i = made.changes.size(); i-- > 0;) {
      auto& [key, before] = x.changes[i];
      if (before)
        key = before->key;
      auto [after, is_newest] = later.try_emplace(key);
      made.changes[i] = {before, is_newest ? find(key) : after->second};
      after->second = before;
      history_bytes_ += bytes_of(made.changes[i]);
    }
    history_[x.revision] = std::move(made);
  }
}

stored_keys key_space::parts() const {
  stored_keys all{all_in({}), {}, revision_, compacted_};
  all.history.reserve(history_.size());
  for (const auto& [revision, made] : history_) {
    auto& to = all.history.emplace_back(stored_revision{revision, made.time_ms, {}});
    for (const auto& x : made.changes)
      to.changes.push_back({x.before ? std::string{} : x.key(), x.before});
  }
  return all;
}

record_ptr key_space::find(const std::string& key) const {
  const auto found = keys_.find(key);
  return found == keys_.end() ? nullptr : found->second;
}

fault key_space::check_revision(int64_t revision) const noexcept {
  if (revision <= 0)
    return fault::none;
  return revision > revision_    ? fault::future_revision
         : revision < compacted_ ? fault::compacted
                                 : fault::none;
}

template <class Take>
void key_space::scan(const interval& keys, const old_records& changed, const Take& take) const {
  auto now = keys_.lower_bound(keys.first);
  auto old = changed.begin();
  for (bool wants_more = true; wants_more;) {
    const bool has_now = now != keys_.end() && !keys.is_past(now->first);
    if (old != changed.end() && (!has_now || old->first <= now->first)) {
      if (has_now && old->first == now->first)
        ++now;
      wants_more = !old->second || take(old->second);
      ++old;
    } else {
      wants_more = has_now && take((now++)->second);
    }
  }
}

range_answer key_space::range(const range_query& query, uint64_t bytes_max) const {
  if (const auto refused = check_revision(query.revision); refused != fault::none)
    return {.refused = refused, .revision = revision()};
  const auto keys = interval_of(query.key, query.range_end);
  const auto changed = query.revision <= 0 ? old_records{} : changed_since(keys, query.revision);
  const auto needed = records_needed(query);
  const bool returns_all =
    needed == SIZE_MAX ? query.limit <= 0 && !has_bounds(query) : query.target == sort_target::key;
  std::vector<record_ptr> records;
  uint64_t bytes = 0;
  if (needed > 0)
    scan(keys, changed, [&](const record_ptr& x) {
      records.push_back(x);
      if (returns_all && records.size() < needed) // Stops early if the answer will be refused.
        bytes += bytes_of(*x) - (query.keys_only ? x->value.size() : 0);
      return records.size() < needed && bytes <= bytes_max;
    });
  if (bytes > bytes_max)
    return {.refused = fault::answer_too_large, .revision = revision()};
  const bool has_all = records.size() < needed;
  auto answer = select(query, std::move(records));
  if (bytes_of(answer.records) > bytes_max)
    return {.refused = fault::answer_too_large, .revision = revision()};
  if (!has_all)
    answer.count = count(keys, changed);
  answer.revision = revision();
  return answer;
}

std::vector<record_ptr> key_space::all_in(const interval& keys) const {
  std::vector<record_ptr> found;
  for (auto x = keys_.lower_bound(keys.first); x != keys_.end() && !keys.is_past(x->first); ++x)
    found.push_back(x->second);
  return found;
}

key_space::old_records key_space::changed_since(const interval& keys, int64_t revision) const {
  old_records changed;
  const auto note = [&](const std::vector<change>& changes) {
    for (const auto& x : changes)
      if (keys.contains(x.key()))
        changed.try_emplace(x.key(), x.before);
  };
  for (auto x = history_.lower_bound(revision + 1); x != history_.end(); ++x)
    note(x->second.changes);
  note(uncommitted_);
  return changed;
}

int64_t key_space::count(const interval& keys, const old_records& changed) const {
  if (keys.is_past(keys.first))
    return 0;
  auto found = static_cast<int64_t>(keys_.distance(
    keys_.lower_bound(keys.first), keys.end ? keys_.lower_bound(*keys.end) : keys_.end()));
  for (const auto& [key, old] : changed)
    found += (old ? 1 : 0) - (keys_.contains(std::string{key}) ? 1 : 0);
  return found;
}

record_ptr key_space::put(std::string key, std::string value, int64_t lease) {
  const auto revision = revision_ + 1;
  auto& held = keys_[key];
  auto before = held;
  held = make_record({std::move(key), std::move(value), before ? before->created : revision,
                      revision, before ? before->version + 1 : 1, lease});
  bytes_ += bytes_of(*held) - (before ? bytes_of(*before) : 0);
  uncommitted_.push_back({before, held});
  return before;
}

std::vector<record_ptr> key_space::erase(const interval& keys) {
  auto gone = all_in(keys);
  for (const auto& x : gone) {
    keys_.erase(x->key);
    bytes_ -= bytes_of(*x);
    uncommitted_.push_back({x, nullptr});
  }
  return gone;
}

void key_space::commit(int64_t time_ms) {
  if (uncommitted_.empty())
    return;
  for (const auto& x : uncommitted_)
    history_bytes_ += bytes_of(x);
  history_[++revision_] = {time_ms, std::exchange(uncommitted_, {})};
}

fault key_space::compact(int64_t revision) {
  if (revision <= compacted_)
    return fault::compacted;
  if (revision > revision_)
    return fault::future_revision;
  compacted_ = revision;
  return fault::none;
}

void key_space::skip_revisions(int64_t time_ms, bool may_have_changed) {
  const auto newest = history_.find(revision_);
  const auto since_ms =
    may_have_changed || newest == history_.end() ? first_skip_ms : newest->second.time_ms;
  revision_ += std::max((time_ms - since_ms) * revisions_per_ms_max, skipped_min);
  compacted_ = revision_;
  history_.clear();
  recently_forgotten_.clear();
  history_bytes_ = 0;
  history_[revision_].time_ms = time_ms;
}

bool key_space::forget(const history_limits& limits) {
  while (!recently_forgotten_.empty()
         && recently_forgotten_.begin()->second.time_ms < limits.recent_ms)
    recently_forgotten_.erase(int64_t{recently_forgotten_.begin()->first});
  for (int freed = 0; !history_.empty(); ++freed) {
    const auto oldest = history_.begin();
    const auto revision = oldest->first;
    // The newest revision stays: who reads it wants to watch from there.
    if (revision == revision_)
      return false;
    const auto aged_from =
      (limits.ages_once_superseded ? std::next(oldest) : oldest)->second.time_ms;
    if (revision >= compacted_ && aged_from >= limits.oldest_ms
        && history_bytes_ <= limits.bytes_max)
      return false;
    if (freed == limits.freed_max)
      return true;
    for (const auto& x : oldest->second.changes)
      history_bytes_ -= bytes_of(x);
    compacted_ = std::max(compacted_, revision + 1);
    if (oldest->second.time_ms >= limits.recent_ms)
      recently_forgotten_[revision] = std::move(history_[revision]);
    else
      recently_forgotten_.clear(); // It has no gaps.
    history_.erase(revision);
  }
  return false;
}

} // namespace kv
