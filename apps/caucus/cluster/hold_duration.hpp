#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace caucus_tool {

/// How long the holds of a backup last. They are renewed one after the other, so they must last
/// longer if the cluster is busy or far away. They should be short otherwise, because a killed tool
/// leaves them behind.
class hold_duration {
public:
  using milliseconds = std::chrono::milliseconds;

  explicit hold_duration(size_t groups)
    : renewal_allowance_{allowance_per_group * static_cast<int64_t>(groups)} {}

  /// Records how long it took to place or renew one hold.
  void record_request(std::chrono::nanoseconds elapsed) {
    total_request_time_ += elapsed;
    ++requests_;
  }

  /// The duration to request for each hold while `count` groups are held.
  [[nodiscard]] milliseconds for_held_groups(size_t count) const {
    const auto mean = total_request_time_ / std::max<int64_t>(requests_, 1);
    const auto renewal_time = std::chrono::ceil<milliseconds>(mean * static_cast<int64_t>(count));
    return minimum + std::max(renewal_allowance_, renewal_time * safety_factor);
  }

  /// Longer than a renewal of all holds, so that most of the time is left for copying.
  [[nodiscard]] milliseconds pause_between_renewals(size_t held_groups) const {
    return for_held_groups(held_groups) / safety_factor;
  }

private:
  static constexpr milliseconds minimum{15'000};
  static constexpr milliseconds allowance_per_group{30};
  static constexpr int safety_factor = 4;

  milliseconds renewal_allowance_;
  std::chrono::nanoseconds total_request_time_{0};
  int64_t requests_ = 0;
};

} // namespace caucus_tool
