#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace caucus {

/// Effects that wait for their time. One message is under way for the earliest of them: what CAF
/// was told to send later it can't forget, and most timers are taken back long before their time.
class effect_timers {
public:
  using time = std::chrono::nanoseconds; ///< Of the log, since 1970.
  /// CAF's clock stands still while the machine is suspended, the log's time doesn't. So long after
  /// the end of a suspension a timer may still be late.
  static constexpr std::chrono::seconds nap_max{1};

  void add(uint64_t id, time due) {
    by_time_.emplace(due, id);
    due_.emplace(id, due);
  }
  void cancel(uint64_t id) {
    if (const auto timer = due_.extract(id))
      by_time_.erase({timer.mapped(), id});
  }
  /// When a message has to come, if none that is under way comes by then.
  std::optional<time> next_wake(time now) {
    if (by_time_.empty())
      return std::nullopt;
    const auto at = std::min<time>(by_time_.begin()->first, now + nap_max);
    if (at >= wakes_at_)
      return std::nullopt;
    return wakes_at_ = at;
  }
  /// The message for `at` is there: whose time has come, the earliest first.
  std::vector<uint64_t> take_due(time at, time now) {
    if (at == wakes_at_)
      wakes_at_ = time::max();
    std::vector<uint64_t> found;
    for (; !by_time_.empty() && by_time_.begin()->first <= now; by_time_.erase(by_time_.begin())) {
      found.push_back(by_time_.begin()->second);
      due_.erase(found.back());
    }
    return found;
  }

private:
  std::set<std::pair<time, uint64_t>> by_time_;
  std::map<uint64_t, time> due_;
  time wakes_at_ = time::max(); ///< Of the earliest message under way.
};

} // namespace caucus
