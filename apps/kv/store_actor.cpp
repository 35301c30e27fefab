#include "apps/kv/store_actor.hpp"

namespace kv {

namespace {

/// The limits for one `changes_answer`: the number of revisions, and their approximate size.
constexpr size_t changes_max = 1000;
constexpr uint64_t changes_bytes_max = uint64_t{4} << 20;
/// Open watches get this long to read a revision, even if it exceeds the history's limits.
constexpr int64_t recent_ms = 3000;
/// The most revisions that are pruned at a time by the timer or a compaction.
constexpr int large_prune_batch = 4096;
/// The approximate size of one item in an answer's list of leases or keys, without the key itself.
constexpr uint64_t list_item_bytes = 40;

command_time time_of(const caucus::context& context) {
  using namespace std::chrono;
  return {duration_cast<milliseconds>(context.time().time_since_epoch()).count(), context.term()};
}

} // namespace

put_answer store_state::operator()(caucus::effects& effects, within_atom, uint64_t bytes,
                                   put_request request) {
  auto answer = content_.put(time_of(effects), std::move(request), bytes);
  prune_history(effects);
  return answer;
}

erase_answer store_state::operator()(caucus::effects& effects, within_atom, uint64_t bytes,
                                     const erase_request& request) {
  auto answer = content_.erase(time_of(effects), request, bytes);
  prune_history(effects);
  return answer;
}

transaction_answer store_state::operator()(caucus::effects& effects, within_atom, uint64_t bytes,
                                           transaction request) {
  auto answer = content_.run(time_of(effects), std::move(request), bytes);
  prune_history(effects);
  return answer;
}

lease_answer store_state::operator()(caucus::effects& effects, compact_atom, int64_t revision) {
  const auto error = content_.compact(revision);
  if (content_.has_rules_2())
    prune_history(effects, true);
  return lease_status(0, error);
}

lease_answer store_state::operator()(caucus::effects& effects, grant_atom, int64_t id,
                                     int64_t ttl_s) {
  const auto now = time_of(effects);
  if (id == 0) {
    // Generated ids increase, as etcd's do. Including the time avoids the ids of other stores.
    do
      last_lease_ = std::max(last_lease_ + 1, now.ms << 20);
    while (content_.leases().contains(last_lease_));
    id = last_lease_;
  }
  const auto error = content_.grant(now, id, ttl_s);
  set_timer(effects, content_.leases().next_check_ms());
  return lease_status(id, error);
}

lease_answer store_state::operator()(const caucus::context& context, revoke_atom, int64_t id) {
  const auto error = content_.revoke(time_of(context), id);
  return lease_status(id, error);
}

lease_answer store_state::operator()(const caucus::context& context, renew_atom, int64_t id) {
  content_.renew(time_of(context), id);
  return lease_status(id);
}

lease_answer store_state::operator()(const caucus::context& context, within_atom, uint64_t bytes,
                                     lease_atom, int64_t id) {
  content_.advance(time_of(context));
  auto result = lease_status(id);
  if (bytes == 0)
    return result;
  result.keys = content_.leases().keys_of(id);
  uint64_t needed = 0;
  for (const auto& key : result.keys)
    needed += key.size() + list_item_bytes;
  return needed <= bytes ? result : lease_status(id, store_error::answer_too_large);
}

leases_answer store_state::operator()(within_atom, uint64_t bytes, leases_atom) const {
  if (content_.leases().size() * list_item_bytes > bytes)
    return {.error = store_error::answer_too_large};
  return {content_.keys().revision(), content_.leases().ids()};
}

lease_answer store_state::lease_status(int64_t id, store_error error) const {
  lease_answer result{.error = error, .revision = content_.keys().revision(), .id = id};
  if (const auto lease = content_.leases().find(id)) {
    result.ttl_s = content_.leases().remaining_ms(*lease) / 1000;
    result.granted_s = lease->ttl_s;
  }
  return result;
}

changes_answer store_state::operator()(changes_atom, int64_t first_revision) const {
  const auto& keys = content_.keys();
  changes_answer result{.revision = keys.revision(),
                        .compacted = keys.compacted(),
                        .oldest = keys.compacted(),
                        .history_ms = limits_.history_ms};
  uint64_t bytes = 0;
  for (const auto* part : {&keys.recently_pruned(), &keys.changes()}) {
    if (!part->empty())
      result.oldest = std::min(result.oldest, part->begin()->first);
    for (auto it = part->lower_bound(first_revision);
         it != part->end() && result.changes.size() < changes_max && bytes < changes_bytes_max;
         ++it) {
      result.changes.emplace_back(it->first, it->second.changes);
      for (const auto& key_change : it->second.changes)
        for (const auto& record : {key_change.before, key_change.after})
          bytes += record ? bytes_of(*record) : 0;
    }
  }
  return result;
}

store_about store_state::operator()(about_atom) const {
  const auto& keys = content_.keys();
  return {.revision = keys.revision(),
          .compacted = keys.compacted(),
          .keys = keys.size(),
          .bytes = content_.bytes(),
          .history_bytes = keys.history_bytes(),
          .limits = limits_,
          .addresses = addresses_,
          .identity = identity_,
          .election_ms = content_.leases().clock().election_ms,
          .has_garbage = keys.has_garbage()};
}

void store_state::operator()(announce_atom, uint64_t node, std::string address) {
  addresses_[node] = std::move(address);
}

void store_state::operator()(caucus::effects& effects, const store_limits& limits) {
  limits_ = limits;
  content_.set_bytes_max(limits.bytes_max);
  if (content_.has_rules_2())
    prune_history(effects);
}

void store_state::operator()(caucus::effects& effects, const adopt_rules& rules) {
  if (!content_.has_rules_2() || identity_.founding != rules.founding) {
    if (content_.has_rules_2() || rules.is_restored)
      content_.skip_revisions(time_of(effects));
    identity_ = {.id = effects.random() | 1, .founding = rules.founding};
  }
  content_.adopt_rules_2(time_of(effects), rules.election_ms);
  prune_history(effects);
  set_timer(effects, content_.leases().next_check_ms());
}

void store_state::operator()(caucus::effects& effects, tidy_atom) {
  const auto now = time_of(effects);
  timer_ms_ = 0;
  const bool has_more = content_.expire_leases(now);
  prune_history(effects, content_.has_rules_2());
  set_timer(effects, has_more ? std::optional{now.ms + 1} : content_.leases().next_check_ms());
}

void store_state::prune_history(caucus::effects& effects, bool is_large_batch) {
  const auto now_ms = time_of(effects).ms;
  const bool has_rules_2 = content_.has_rules_2();
  history_limits limits{.oldest_ms = now_ms - limits_.history_ms,
                        .bytes_max = limits_.history_bytes_max,
                        .ages_once_superseded = has_rules_2,
                        .recent_ms = now_ms - recent_ms};
  if (has_rules_2)
    limits.oldest_ms -= progress_period_ms(limits_.history_ms);
  if (is_large_batch)
    limits.pruned_max = large_prune_batch;
  const auto bytes_before = content_.keys().history_bytes();
  const bool has_more = content_.prune_history(limits);
  if (has_rules_2 && content_.keys().history_bytes() < bytes_before)
    last_pruned_ms_ = now_ms;
  if (has_rules_2 && has_more)
    set_timer(effects, now_ms + 1);
  else if (has_rules_2 && now_ms <= last_pruned_ms_ + recent_ms)
    set_timer(effects, last_pruned_ms_ + recent_ms + 1); // Frees `recently_pruned` later.
}

void store_state::set_timer(caucus::effects& effects, std::optional<int64_t> due_ms) {
  if (!due_ms || (timer_ms_ != 0 && timer_ms_ <= *due_ms))
    return;
  if (timer_ms_ != 0)
    effects.cancel(timer_);
  timer_ms_ = *due_ms;
  const auto delay_ms = std::max<int64_t>(*due_ms - time_of(effects).ms, 1);
  timer_ = effects.after(std::chrono::milliseconds{delay_ms}, tidy_atom_v);
}

std::string store_state::describe() const {
  const auto& keys = content_.keys();
  return "{\"revision\":" + std::to_string(keys.revision())
         + ",\"keys\":" + std::to_string(keys.size()) + ",\"bytes\":" + std::to_string(keys.bytes())
         + ",\"history_bytes\":" + std::to_string(keys.history_bytes())
         + ",\"leases\":" + std::to_string(content_.leases().size())
         + ",\"rules\":" + (content_.has_rules_2() ? "2" : "1") + "}";
}

} // namespace kv
