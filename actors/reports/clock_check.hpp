#pragma once

#include <atomic>
#include <cstdint>

namespace caucus {

/// Decides when to warn that the node's wall clock differs from the time of its groups: at most
/// once an hour for all groups together. Thread-safe.
class clock_check {
public:
  /// A smaller difference is harmless, and usual between machines without NTP.
  static constexpr int64_t tolerated_s = 10;

  [[nodiscard]] bool is_news(int64_t difference_s, int64_t mono_ns) noexcept {
    if (difference_s >= -tolerated_s && difference_s <= tolerated_s)
      return false;
    auto due = due_ns_.load(std::memory_order_relaxed);
    return mono_ns >= due && due_ns_.compare_exchange_strong(due, mono_ns + pause_ns);
  }

private:
  static constexpr int64_t pause_ns = 3'600'000'000'000;

  std::atomic<int64_t> due_ns_{0};
};

} // namespace caucus
