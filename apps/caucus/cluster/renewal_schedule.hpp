#pragma once

#include <chrono>

namespace caucus_tool {

/// Repeats a blocking renewal between the steps of other work. The pause counts from the end of a
/// renewal, so that slow renewals still leave time for that work.
template <class Clock>
class renewal_schedule {
public:
  /// The first pause begins now.
  explicit renewal_schedule(std::chrono::milliseconds pause) : pause_{pause} {}

  /// `renew` returns the length of the next pause.
  void run_if_due(const auto& renew) {
    if (Clock::now() - pause_began_at_ < pause_)
      return;
    pause_ = renew();
    pause_began_at_ = Clock::now();
  }

private:
  std::chrono::milliseconds pause_;
  typename Clock::time_point pause_began_at_ = Clock::now();
};

} // namespace caucus_tool
