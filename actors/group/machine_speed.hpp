#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace caucus {

/// Estimates how long a machine needs for a batch of entries, from its last batches. All slow
/// machines get the same estimate. Pure.
class machine_speed {
public:
  using duration = std::chrono::nanoseconds;

  /// Precondition: `entries` isn't 0.
  void note(duration time, size_t entries) noexcept {
    const auto each = time / static_cast<int64_t>(entries);
    if (each > slow_entry_time)
      quick_batches_needed_ = quick_batches_after_slow;
    else if (quick_batches_needed_ > 0)
      --quick_batches_needed_;
    else // The estimate rises at once, and falls slowly.
      entry_time_ = std::max(each, entry_time_ - entry_time_ / 4);
  }
  /// The machine has made its worker change threads.
  void note_late() noexcept { entry_time_ = slow_entry_time; }

  [[nodiscard]] duration expect(size_t entries) const noexcept {
    return (quick_batches_needed_ > 0 ? slow_entry_time : entry_time_)
           * static_cast<int64_t>(entries);
  }

private:
  static constexpr duration slow_entry_time = std::chrono::milliseconds{1};
  /// A machine with one slow handler among quick ones should seldom seem quick.
  static constexpr uint32_t quick_batches_after_slow = 1000;

  duration entry_time_ = slow_entry_time;
  uint32_t quick_batches_needed_ = 0;
};

} // namespace caucus
