#include "raft/log_time.hpp"

namespace caucus::raft {

void log_time::begin_leading(int64_t lag_ns, const std::optional<wall_range>& clocks,
                             instant now) noexcept {
  auto time_ns = counted(now);
  lag_ns_ = lag_ns;
  if (!is_running()) {
    // Timers count from stamps that were behind by the lag. To catch up would end them early.
    const auto by_wall_ns = difference(clocks ? clocks->earliest_ns : now.wall_ns, lag_ns);
    time_ns = is_known() ? std::min(time_ns, by_wall_ns) : by_wall_ns;
    time_ns = std::max(time_ns, newest_ns_);
    count_from(time_ns, now);
    if (clocks && !clocks->is_narrow()) // The clock that is furthest ahead may be right.
      lag_ns_ = difference(clocks->latest_ns, time_ns);
  }
  if (clocks)
    lag_ns_ = std::clamp(lag_ns_, difference(clocks->earliest_ns, time_ns),
                         difference(clocks->latest_ns, time_ns));
}

int64_t log_time::lag_ns() const noexcept {
  if (lag_ns_ < clock_tolerance_ns)
    return 0;
  const auto bounded = std::min(lag_ns_, voter_clocks::wall_ns_max - clock_tolerance_ns);
  return (bounded + clock_tolerance_ns - 1) / clock_tolerance_ns * clock_tolerance_ns;
}

} // namespace caucus::raft
