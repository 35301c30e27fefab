#pragma once

#include "actors/outside/token_bucket.hpp"
#include "actors/users/token_rules.hpp"
#include "base/recent_map.hpp"

#include <mutex>

namespace caucus::users {

/// Turns tokens into sessions, remembers those, and limits each user's rate. Thread-safe.
class authenticator {
public:
  /// A rate of 0 is no limit.
  authenticator(token_rules rules, uint64_t requests_per_second)
    : rules_{std::move(rules)}, rate_{static_cast<double>(requests_per_second)} {}

  /// Returns how many keys the JSON has. Tokens of other keys are no longer valid.
  result<size_t> set_keys(std::string_view json);
  /// The errors are those of `token_rules::verify`.
  result<session_ptr> authenticate(std::string_view token, int64_t now_ms);
  /// Returns false if the user has made too many requests. Anonymous visitors share one limit.
  bool admit_request(const end_user& user, int64_t monotonic_ns);

private:
  static constexpr size_t sessions_kept = 16384;
  static constexpr size_t rates_kept = 65536;

  const token_rules rules_;
  const double rate_;
  std::mutex mutex_; ///< Guards what follows.
  std::shared_ptr<const key_set> keys_ = std::make_shared<key_set>();
  recent_map<session_ptr> sessions_{sessions_kept};     ///< By the digest of the token.
  recent_map<outside::token_bucket> rates_{rates_kept}; ///< By subject.
};

} // namespace caucus::users
