#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>

namespace caucus {

/// Counts how often something took how long, in fixed buckets. Lock-free: any thread may observe,
/// and any may read meanwhile.
class duration_histogram {
public:
  using duration = std::chrono::nanoseconds;

  /// The longest duration of each bucket; one more bucket takes all that is longer.
  static constexpr std::array<std::chrono::microseconds, 16> bounds{
    {std::chrono::microseconds{100}, std::chrono::microseconds{250}, std::chrono::microseconds{500},
     std::chrono::milliseconds{1}, std::chrono::microseconds{2500}, std::chrono::milliseconds{5},
     std::chrono::milliseconds{10}, std::chrono::milliseconds{25}, std::chrono::milliseconds{50},
     std::chrono::milliseconds{100}, std::chrono::milliseconds{250}, std::chrono::milliseconds{500},
     std::chrono::seconds{1}, std::chrono::milliseconds{2500}, std::chrono::seconds{5},
     std::chrono::seconds{10}}};

  struct reading {
    std::array<uint64_t, bounds.size() + 1> counts{}; ///< Of each bucket alone.
    duration sum{};
  };

  /// Counts `times` events of this duration.
  void observe(duration took, uint64_t times = 1) noexcept {
    took = std::max(took, duration{});
    const auto* const bucket = std::lower_bound(bounds.begin(), bounds.end(), took);
    counts_.at(static_cast<size_t>(bucket - bounds.begin()))
      .fetch_add(times, std::memory_order_relaxed);
    sum_ns_.fetch_add(static_cast<uint64_t>(took.count()) * times, std::memory_order_relaxed);
  }

  [[nodiscard]] reading read() const noexcept {
    reading now;
    for (size_t i = 0; i < counts_.size(); ++i)
      now.counts.at(i) = counts_.at(i).load(std::memory_order_relaxed);
    now.sum = duration{sum_ns_.load(std::memory_order_relaxed)};
    return now;
  }

private:
  static constexpr size_t cache_line_bytes = 64;

  /// Threads that observe different things don't disturb each other.
  alignas(cache_line_bytes) std::array<std::atomic<uint64_t>, bounds.size() + 1> counts_{};
  std::atomic<uint64_t> sum_ns_{0};
};

} // namespace caucus
