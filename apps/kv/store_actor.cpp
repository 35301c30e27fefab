#include "apps/kv/store_actor.hpp"

namespace kv {

namespace {

/// What a node's watches get at once: so many revisions, of about so many bytes.
constexpr size_t changes_max = 1000;
constexpr uint64_t changes_bytes_max = uint64_t{4} << 20;
/// Open watches have this long to read a revision, even if the history has no room for it.
constexpr int64_t recent_ms = 3000;
/// Revisions that the timer frees at a time.
constexpr int freed_by_timer_max = 4096;
/// What an answer takes for a lease in a list, or for a key beside its text.
constexpr uint64_t listed_bytes = 40;

moment moment_of(const caucus::context& now) {
  using namespace std::chrono;
  return {duration_cast<milliseconds>(now.time().time_since_epoch()).count(), now.term()};
}

} // namespace

put_answer store_state::operator()(caucus::effects& out, within_atom, uint64_t bytes,
                                   put_request x) {
  auto answer = content_.put(moment_of(out), std::move(x), bytes);
  forget(out);
  return answer;
}

erase_answer store_state::operator()(caucus::effects& out, within_atom, uint64_t bytes,
                                     const erase_request& x) {
  auto answer = content_.erase(moment_of(out), x, bytes);
  forget(out);
  return answer;
}

transaction_answer store_state::operator()(caucus::effects& out, within_atom, uint64_t bytes,
                                           transaction x) {
  auto answer = content_.run(moment_of(out), std::move(x), bytes);
  forget(out);
  return answer;
}

lease_answer store_state::operator()(caucus::effects& out, compact_atom, int64_t revision) {
  const auto refused = content_.compact(revision);
  if (content_.has_rules_2())
    forget(out, true);
  return answer(0, refused);
}

lease_answer store_state::operator()(caucus::effects& out, grant_atom, int64_t id, int64_t ttl_s) {
  const auto now = moment_of(out);
  if (id == 0) {
    // Later ones are greater, as etcd's are. The time keeps them apart from those of other stores.
    do
      last_lease_ = std::max(last_lease_ + 1, now.ms << 20);
    while (content_.leases().contains(last_lease_));
    id = last_lease_;
  }
  const auto refused = content_.grant(now, id, ttl_s);
  set_timer(out, content_.leases().next_check_ms());
  return answer(id, refused);
}

lease_answer store_state::operator()(const caucus::context& now, revoke_atom, int64_t id) {
  const auto refused = content_.revoke(moment_of(now), id);
  return answer(id, refused);
}

lease_answer store_state::operator()(const caucus::context& now, renew_atom, int64_t id) {
  content_.renew(moment_of(now), id);
  return answer(id);
}

lease_answer store_state::operator()(const caucus::context& now, within_atom, uint64_t bytes,
                                     lease_atom, int64_t id) {
  content_.advance(moment_of(now));
  auto found = answer(id);
  if (bytes == 0)
    return found;
  found.keys = content_.leases().keys_of(id);
  uint64_t needed = 0;
  for (const auto& key : found.keys)
    needed += key.size() + listed_bytes;
  return needed <= bytes ? found : answer(id, fault::answer_too_large);
}

leases_answer store_state::operator()(within_atom, uint64_t bytes, leases_atom) const {
  if (content_.leases().size() * listed_bytes > bytes)
    return {.refused = fault::answer_too_large};
  return {content_.keys().revision(), content_.leases().ids()};
}

lease_answer store_state::answer(int64_t id, fault refused) const {
  lease_answer x{.refused = refused, .revision = content_.keys().revision(), .id = id};
  if (const auto lease = content_.leases().find(id)) {
    x.ttl_s = content_.leases().ms_left(*lease) / 1000;
    x.granted_s = lease->ttl_s;
  }
  return x;
}

changes_answer store_state::operator()(changes_atom, int64_t first_revision) const {
  const auto& keys = content_.keys();
  changes_answer found{.revision = keys.revision(),
                       .compacted = keys.compacted(),
                       .oldest = keys.compacted(),
                       .history_ms = limits_.history_ms};
  uint64_t bytes = 0;
  for (const auto* part : {&keys.recently_forgotten(), &keys.changes()}) {
    if (!part->empty())
      found.oldest = std::min(found.oldest, part->begin()->first);
    for (auto x = part->lower_bound(first_revision);
         x != part->end() && found.changes.size() < changes_max && bytes < changes_bytes_max; ++x) {
      found.changes.emplace_back(x->first, x->second.changes);
      for (const auto& one : x->second.changes)
        for (const auto& record : {one.before, one.after})
          bytes += record ? bytes_of(*record) : 0;
    }
  }
  return found;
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

void store_state::operator()(caucus::effects& out, const store_limits& x) {
  limits_ = x;
  content_.set_bytes_max(x.bytes_max);
  if (content_.has_rules_2())
    forget(out);
}

void store_state::operator()(caucus::effects& out, const adopt_rules& x) {
  if (!content_.has_rules_2() || identity_.founding != x.founding) {
    if (content_.has_rules_2() || x.is_restored)
      content_.skip_revisions(moment_of(out));
    identity_ = {.id = out.random() | 1, .founding = x.founding};
  }
  content_.adopt_rules_2(moment_of(out), x.election_ms);
  forget(out);
  set_timer(out, content_.leases().next_check_ms());
}

void store_state::operator()(caucus::effects& out, tidy_atom) {
  const auto now = moment_of(out);
  timer_ms_ = 0;
  const bool has_more = content_.end_leases(now);
  forget(out, content_.has_rules_2());
  set_timer(out, has_more ? std::optional{now.ms + 1} : content_.leases().next_check_ms());
}

void store_state::forget(caucus::effects& out, bool is_thorough) {
  const auto now_ms = moment_of(out).ms;
  const bool has_rules_2 = content_.has_rules_2();
  history_limits limits{.oldest_ms = now_ms - limits_.history_ms,
                        .bytes_max = limits_.history_bytes_max,
                        .ages_once_superseded = has_rules_2,
                        .recent_ms = now_ms - recent_ms};
  if (has_rules_2)
    limits.oldest_ms -= progress_period_ms(limits_.history_ms);
  if (is_thorough)
    limits.freed_max = freed_by_timer_max;
  const auto bytes_before = content_.keys().history_bytes();
  const bool has_more = content_.forget(limits);
  if (has_rules_2 && content_.keys().history_bytes() < bytes_before)
    forgot_ms_ = now_ms;
  if (has_rules_2 && has_more)
    set_timer(out, now_ms + 1);
  else if (has_rules_2 && now_ms <= forgot_ms_ + recent_ms)
    set_timer(out, forgot_ms_ + recent_ms + 1); // To free what was kept for the watches.
}

void store_state::set_timer(caucus::effects& out, std::optional<int64_t> due_ms) {
  if (!due_ms || (timer_ms_ != 0 && timer_ms_ <= *due_ms))
    return;
  if (timer_ms_ != 0)
    out.cancel(timer_);
  timer_ms_ = *due_ms;
  const auto delay_ms = std::max<int64_t>(*due_ms - moment_of(out).ms, 1);
  timer_ = out.after(std::chrono::milliseconds{delay_ms}, tidy_atom_v);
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
