#include "apps/kv/store/lease_table.hpp"

#include <algorithm>
#include <utility>

namespace kv {

namespace {

constexpr int64_t ttl_s_min = 2;
constexpr int64_t ttl_s_max = 9'000'000'000;
/// Elections extend a lease by at most this many election timeouts after its last renewal.
constexpr int64_t extensions_max = 3;

} // namespace

lease_table::lease_table(stored_leases stored, const lease_clock& clock)
  : leases_{std::move(stored.leases)},
    now_ms_{stored.now_ms},
    term_{stored.term},
    elected_ms_{stored.elected_ms},
    clock_{clock} {
  for (const auto& [id, entry] : leases_)
    checks_[{entry.check_at_ms, id}];
}

stored_leases lease_table::to_stored() const { return {leases_, now_ms_, term_, elected_ms_}; }

void lease_table::advance(const command_time& now) {
  const bool is_new_term = std::exchange(term_, now.term) != now.term;
  const auto gap_ms = now.ms - clock_.paused_ms - now_ms_;
  // A pause can also occur within a term, if a majority was frozen or had full disks.
  const bool has_paused = is_new_term || gap_ms > heartbeat_ms() + clock_.election_ms;
  if (clock_.election_ms != 0 && has_paused && !leases_.empty()) {
    clock_.paused_ms += gap_ms;
    clock_.resumed_ms = now_ms_;
    return;
  }
  now_ms_ += gap_ms;
  if (clock_.election_ms == 0 && is_new_term)
    elected_ms_ = now_ms_;
}

store_error lease_table::grant(int64_t id, int64_t ttl_s) {
  if (ttl_s > ttl_s_max)
    return store_error::ttl_too_long;
  if (leases_.contains(id))
    return store_error::lease_exists;
  lease granted{std::max(ttl_s, ttl_s_min), now_ms_, 0};
  granted.check_at_ms = expiry_ms(granted);
  leases_[id] = granted;
  checks_[{granted.check_at_ms, id}];
  return store_error::none;
}

bool lease_table::renew(int64_t id) {
  if (!leases_.contains(id))
    return false;
  leases_[id].renewed_ms = now_ms_; // `next_expired` reschedules the check when it is due.
  return true;
}

void lease_table::remove(int64_t id) {
  const auto found = find(id);
  if (!found)
    return;
  for (const auto& key : keys_of(id))
    detach(id, key);
  checks_.erase({found->check_at_ms, id});
  leases_.erase(id);
}

std::optional<lease> lease_table::find(int64_t id) const {
  const auto found = leases_.find(id);
  return found == leases_.end() ? std::nullopt : std::optional{found->second};
}

int64_t lease_table::expiry_ms(const lease& entry) const {
  const auto end = std::max(entry.renewed_ms, elected_ms_) + 1000 * entry.ttl_s;
  if (clock_.resumed_ms < entry.renewed_ms)
    return end;
  return std::clamp(clock_.resumed_ms + clock_.election_ms, end,
                    end + extensions_max * clock_.election_ms);
}

int64_t lease_table::remaining_ms(const lease& entry) const {
  return std::clamp<int64_t>(expiry_ms(entry) - now_ms_, 0, 1000 * entry.ttl_s);
}

std::vector<int64_t> lease_table::ids() const {
  std::vector<int64_t> result;
  for (const auto& entry : leases_)
    result.push_back(entry.first);
  return result;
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
  std::vector<std::string> keys;
  for (auto it = keys_.lower_bound({id, {}}); it != keys_.end() && it->first.first == id; ++it)
    keys.push_back(it->first.second);
  return keys;
}

std::optional<int64_t> lease_table::next_expired() {
  while (!checks_.empty() && checks_.begin()->first.first <= now_ms_) {
    const auto [check_at_ms, id] = checks_.begin()->first;
    auto& entry = leases_[id];
    if (expiry_ms(entry) <= now_ms_)
      return id;
    checks_.erase({check_at_ms, id});
    entry.check_at_ms = expiry_ms(entry);
    checks_[{entry.check_at_ms, id}];
  }
  return std::nullopt;
}

std::optional<int64_t> lease_table::next_check_ms() const {
  if (checks_.empty())
    return std::nullopt;
  auto next = checks_.begin()->first.first;
  // Only the time between two commands of the same term counts for leases. Checks are therefore
  // frequent right after an election; otherwise leases would never expire during short terms.
  if (clock_.election_ms != 0)
    next = std::min(
      next, now_ms_ + std::clamp(now_ms_ - clock_.resumed_ms, heartbeat_ms() / 8, heartbeat_ms()));
  return next + clock_.paused_ms;
}

} // namespace kv
