#include "actors/modules/keys/idempotency_keys.hpp"

namespace caucus::messaging {

namespace {

constexpr uint64_t key_timeout_ms_max = uint64_t{366} * 24 * 3600 * 1000;
/// A scan reads the table's files, so it isn't done for each command.
constexpr int64_t sweep_interval_ns = 10'000'000'000;
constexpr size_t swept_keys_max = 4096;

struct kept_result {
  int64_t expires_ns = 0;
  uint64_t index = 0; ///< Of the entry that was executed.
  uint64_t request_hash = 0;
  std::string result{}; ///< Empty: it was too large.
};

template <class F>
auto inspect(F& f, kept_result& x) {
  return f(x.expires_ns, x.index, x.request_hash, x.result);
}

/// When the next scan is due, and the key at which it begins. Without that key it would have to
/// pass all erased records that no merge has dropped yet.
using sweep_position = std::pair<int64_t, std::string>;

sweep_position read_sweep_position(const records::record_store::value& stored) {
  return stored ? decode<sweep_position>(*stored)
                : sweep_position{0, make_key(key_spaces::key_expiry)};
}

std::string record_key_of(const idempotency_keys::use& x) {
  return actor_prefix(key_spaces::idempotency_key, x.actor).append(x.key);
}

std::string expiry_key(int64_t expires_ns, uint64_t index) {
  return make_key(key_spaces::key_expiry, static_cast<uint64_t>(expires_ns), index);
}

} // namespace

std::optional<std::string> idempotency_keys::find(const apply_context& now, const use& x) const {
  const auto stored = table_.find(record_key_of(x));
  if (!stored)
    return std::nullopt;
  const auto kept = decode<kept_result>(*stored);
  if (kept.expires_ns <= now.wall_ns)
    return std::nullopt;
  if (kept.request_hash != x.request_hash)
    return std::string{static_cast<char>(key_verdict::other_request)};
  return static_cast<char>(kept.result.empty() ? key_verdict::result_lost : key_verdict::repeated)
         + kept.result;
}

int64_t idempotency_keys::add(const apply_context& now, const use& x, std::string_view result) {
  const auto key = record_key_of(x);
  remove(key); // It may have expired.
  const auto timeout_ms = std::clamp<uint64_t>(x.timeout_ms, 1, key_timeout_ms_max);
  const kept_result kept{now.wall_ns + static_cast<int64_t>(timeout_ms) * 1'000'000,
                         now.index.value(), x.request_hash,
                         std::string{result.size() <= kept_result_bytes_max ? result : ""}};
  table_.replace(key, {}, encode(kept));
  table_.replace(expiry_key(kept.expires_ns, kept.index), {}, key);
  remove_expired(now);
  return kept.expires_ns;
}

void idempotency_keys::remove(const std::string& record_key) {
  const auto stored = table_.find(record_key);
  if (!stored)
    return;
  const auto kept = decode<kept_result>(*stored);
  table_.replace(record_key, stored, {});
  table_.replace(expiry_key(kept.expires_ns, kept.index), record_key, {});
}

void idempotency_keys::remove_expired(const apply_context& now) {
  const auto position_key = make_key(key_spaces::key_sweep);
  const auto stored = table_.find(position_key);
  const auto [due_ns, first] = read_sweep_position(stored);
  if (now.wall_ns < due_ns)
    return;
  sweep_position next{now.wall_ns + sweep_interval_ns, expiry_key(now.wall_ns + 1, 0)};
  std::vector<std::string> expired;
  const auto end = next.second;
  table_.scan_range(first, end, [&](std::string_view key, std::string_view record_key) {
    if (expired.size() == swept_keys_max) { // The next command goes on.
      next = {now.wall_ns, std::string{key}};
      return false;
    }
    expired.emplace_back(record_key);
    return true;
  });
  for (const auto& key : expired)
    remove(key);
  table_.replace(position_key, stored, encode(next));
}

int64_t idempotency_keys::next_sweep_ns() const {
  const auto position = read_sweep_position(table_.find(make_key(key_spaces::key_sweep)));
  auto next_ns = never_ns;
  table_.scan_prefix(
    make_key(key_spaces::key_expiry),
    [&](auto key, auto) {
      next_ns = std::max(position.first, static_cast<int64_t>(number_in_key(key, 1)));
      return false;
    },
    position.second);
  return next_ns;
}

} // namespace caucus::messaging
