#include "apps/kv/store/lease_table.hpp"

#include <algorithm>
#include <utility>

namespace kv {

namespace {

constexpr int64_t ttl_s_min = 2;
constexpr int64_t ttl_s_max = 9'000'000'000;
/// A lease is prolonged for so many elections after its last renewal, by an election timeout each.
constexpr int64_t prolongations_max = 3;

} // namespace

lease_table::lease_table(stored_leases from, const lease_clock& clock)
  : leases_{std::move(from.leases)},
    now_ms_{from.now_ms},
    term_{from.term},
    led_since_ms_{from.led_since_ms},
    clock_{clock} {
  for (const auto& [id, x] : leases_)
    checks_[{x.checked_ms, id}];
}

stored_leases lease_table::parts() const { return {leases_, now_ms_, term_, led_since_ms_}; }

void lease_table::advance(const moment& now) {
  const bool is_new_term = std::exchange(term_, now.term) != now.term;
  const auto gap_ms = now.ms - clock_.paused_ms - now_ms_;
  // Within one term, a majority can have been frozen, or its disks full.
  const bool has_paused = is_new_term || gap_ms > heartbeat_ms() + clock_.election_ms;
  if (clock_.election_ms != 0 && has_paused && !leases_.empty()) {
    clock_.paused_ms += gap_ms;
    clock_.resumed_ms = now_ms_;
    return;
  }
  now_ms_ += gap_ms;
  if (clock_.election_ms == 0 && is_new_term)
    led_since_ms_ = now_ms_;
}

fault lease_table::grant(int64_t id, int64_t ttl_s) {
  if (ttl_s > ttl_s_max)
    return fault::ttl_too_long;
  if (leases_.contains(id))
    return fault::lease_taken;
  lease made{std::max(ttl_s, ttl_s_min), now_ms_, 0};
  made.checked_ms = end_ms(made);
  leases_[id] = made;
  checks_[{made.checked_ms, id}];
  return fault::none;
}

bool lease_table::renew(int64_t id) {
  if (!leases_.contains(id))
    return false;
  leases_[id].renewed_ms = now_ms_; // The next check finds that its end has moved.
  return true;
}

void lease_table::remove(int64_t id) {
  const auto found = find(id);
  if (!found)
    return;
  for (const auto& key : keys_of(id))
    detach(id, key);
  checks_.erase({found->checked_ms, id});
  leases_.erase(id);
}

std::optional<lease> lease_table::find(int64_t id) const {
  const auto found = leases_.find(id);
  return found == leases_.end() ? std::nullopt : std::optional{found->second};
}

int64_t lease_table::end_ms(const lease& x) const {
  const auto end = std::max(x.renewed_ms, led_since_ms_) + 1000 * x.ttl_s;
  if (clock_.resumed_ms < x.renewed_ms)
    return end;
  return std::clamp(clock_.resumed_ms + clock_.election_ms, end,
                    end + prolongations_max * clock_.election_ms);
}

int64_t lease_table::ms_left(const lease& x) const {
  return std::clamp<int64_t>(end_ms(x) - now_ms_, 0, 1000 * x.ttl_s);
}

std::vector<int64_t> lease_table::ids() const {
  std::vector<int64_t> all;
  for (const auto& x : leases_)
    all.push_back(x.first);
  return all;
}

void lease_table::attach(int64_t id, const std::string& key) {
  if (id != 0)
    keys_[{id, key}];
}

void lease_table::detach(int64_t id, const std::string& key) {
  if (id != 0)
    keys_.erase({id, key});
}

std::vector<std::string> lease_table::keys_of(int64_t id) const {
  std::vector<std::string> all;
  for (auto x = keys_.lower_bound({id, {}}); x != keys_.end() && x->first.first == id; ++x)
    all.push_back(x->first.second);
  return all;
}

std::optional<int64_t> lease_table::next_expired() {
  while (!checks_.empty() && checks_.begin()->first.first <= now_ms_) {
    const auto [checked_ms, id] = checks_.begin()->first;
    auto& x = leases_[id];
    if (end_ms(x) <= now_ms_)
      return id;
    checks_.erase({checked_ms, id});
    x.checked_ms = end_ms(x);
    checks_[{x.checked_ms, id}];
  }
  return std::nullopt;
}

std::optional<int64_t> lease_table::next_check_ms() const {
  if (checks_.empty())
    return std::nullopt;
  auto next = checks_.begin()->first.first;
  // Only the time between two commands of one term counts. So they come quickly after an election,
  // or short terms would never count.
  if (clock_.election_ms != 0)
    next = std::min(
      next, now_ms_ + std::clamp(now_ms_ - clock_.resumed_ms, heartbeat_ms() / 8, heartbeat_ms()));
  return next + clock_.paused_ms;
}

} // namespace kv
