#pragma once

#include <chrono>

namespace caucus::handlers {

/// Converts a delay without overflowing. Not-a-number becomes the longest delay.
template <class Rep, class Period>
constexpr std::chrono::nanoseconds clamp_delay(std::chrono::duration<Rep, Period> delay) {
  using std::chrono::nanoseconds;
  constexpr double seconds_max = 9e9; // A little less than nanoseconds can hold.
  const auto seconds = std::chrono::duration<double>{delay}.count();
  if (seconds <= -seconds_max)
    return nanoseconds::min();
  if (!(seconds < seconds_max))
    return nanoseconds::max();
  // Whole seconds are split off, because a cast from a period such as 1/60 multiplies first.
  const auto whole = std::chrono::duration_cast<std::chrono::seconds>(delay);
  return whole + std::chrono::duration_cast<nanoseconds>(delay - whole);
}

} // namespace caucus::handlers
