#pragma once

#include <chrono>
#include <mutex>
#include <string>
#include <unordered_set>

namespace kv {

/// Decides when a node tells the store that a token is still in use. Reads don't pass through the
/// log, so each node reports each token once per period instead. Thread-safe.
class token_renewals {
public:
  using clock = std::chrono::steady_clock;

  /// A token must stay valid for `idle_time` after its last use.
  explicit token_renewals(std::chrono::milliseconds idle_time) : idle_time_{idle_time} {}

  /// How long a login or a renewal lasts. It also covers the uses until the end of the period.
  [[nodiscard]] std::chrono::milliseconds lifetime() const { return idle_time_ + period(); }

  /// Returns true for the first use of the token in this period.
  bool is_due(const std::string& digest, clock::time_point now) {
    const std::lock_guard guard{mutex_};
    if (now >= period_end_ || reported_.size() >= reported_max) {
      reported_.clear();
      period_end_ = now + period();
    }
    return reported_.insert(digest).second;
  }

private:
  static constexpr size_t reported_max = 100'000;

  [[nodiscard]] std::chrono::milliseconds period() const { return idle_time_ / 10; }

  const std::chrono::milliseconds idle_time_;
  std::mutex mutex_; ///< Guards the members below.
  std::unordered_set<std::string> reported_;
  clock::time_point period_end_{};
};

} // namespace kv
