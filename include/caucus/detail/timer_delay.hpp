#pragma once

#include <algorithm>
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

/// The time at which a timer is due. A time past the clock's end becomes that end, which never
/// comes. A time before 1970 becomes 1970.
constexpr std::chrono::system_clock::time_point due_time(std::chrono::system_clock::time_point now,
                                                         std::chrono::nanoseconds delay) {
  using std::chrono::nanoseconds;
  using clock = std::chrono::system_clock;
  const auto start = std::max<nanoseconds>(now.time_since_epoch(), nanoseconds{0});
  const auto due = start + std::clamp(delay, -start, nanoseconds::max() - start);
  return clock::time_point{std::chrono::duration_cast<clock::duration>(due)};
}

} // namespace caucus::handlers
