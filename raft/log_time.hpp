#pragma once

#include "base/instant.hpp"
#include "raft/voter_clocks.hpp"

#include <algorithm>
#include <limits>
#include <optional>

namespace caucus::raft {

/// What time it is by a replica's log. From the newest stamp it goes on by the time that has passed
/// here since: sessions and timers count on it, and no clock that is set may end them (ADR 0022).
/// Wall clocks decide where nothing else can, and else pull gently.
class log_time {
public:
  /// Of so much time that passes, the wall clock may add or take away one part.
  static constexpr int64_t pull = 1000;

  log_time() = default;
  /// Of a log that ends with this stamp. How long ago that was, nobody here knows.
  explicit log_time(int64_t newest_ns) noexcept : newest_ns_{newest_ns} {}

  /// Since this replica's start a leader has told what time it is, or it has led itself.
  [[nodiscard]] bool is_known() const noexcept { return known_.has_value(); }
  /// Else another entry would tell better.
  [[nodiscard]] bool is_certain() const noexcept { return known_ && !is_doubtful_; }
  /// It has counted the time since the log's last entry was made, and needs no wall clock.
  [[nodiscard]] bool is_running() const noexcept { return is_certain() && counts_from_newest_; }
  /// `at` without the pull of this node's wall clock. The newest stamp if the time isn't known.
  [[nodiscard]] int64_t counted(instant now) const noexcept {
    return known_ ? sum(known_->log_ns, std::max<int64_t>(now.mono_ns - known_->mono_ns, 0))
                  : newest_ns_;
  }

  [[nodiscard]] int64_t at(instant now) const noexcept {
    if (!known_)
      return std::max(newest_ns_, now.wall_ns);
    const auto passed = std::max<int64_t>(now.mono_ns - known_->mono_ns, 0);
    const auto slowest = sum(known_->log_ns, passed - passed / pull);
    return std::clamp(now.wall_ns, slowest, sum(slowest, 2 * (passed / pull)));
  }

  /// A leader's, for the entry that it makes now: later than that of any entry before.
  int64_t stamp(instant now) noexcept {
    newest_ns_ = std::max(at(now), sum(newest_ns_, 1));
    if (known_) // What the pull has gained or lost.
      lag_ns_ = difference(lag_ns_, difference(newest_ns_, counted(now)));
    count_from(newest_ns_, now);
    return newest_ns_;
  }

  /// The log ends with somebody else's stamp now. `is_new`: it was made just before it came. Of an
  /// older one we only know that it is later by now.
  void follow(int64_t stamp_ns, bool is_new, instant now) noexcept {
    const auto expected = at(now);
    if (is_new) // Sessions count from it. But perhaps it has waited here, while the machine slept.
      is_doubtful_ = known_ && sum(stamp_ns, doubted_ns) < expected;
    if (is_new || (known_ && stamp_ns > expected))
      known_ = reading{stamp_ns, now.mono_ns};
    counts_from_newest_ = is_new;
    newest_ns_ = stamp_ns;
  }

  /// It is `log_ns` now: a voter with the same log has counted that.
  void count_from(int64_t log_ns, instant now) noexcept {
    known_ = reading{log_ns, now.mono_ns};
    is_doubtful_ = false;
    counts_from_newest_ = true;
  }
  /// A new leader settles the time before its first stamp. `lag_ns`: what the last leader told.
  void begin_leading(int64_t lag_ns, const std::optional<wall_range>& clocks, instant now) noexcept;
  /// A leader's: how far this time is behind the right clocks. It changes in steps of
  /// `clock_tolerance_ns`, and is 0 below one.
  [[nodiscard]] int64_t lag_ns() const noexcept;

private:
  /// So far behind what was expected, a stamp is questionable.
  static constexpr int64_t doubted_ns = 5'000'000'000;

  struct reading {
    int64_t log_ns = 0;
    int64_t mono_ns = 0;
  };

  /// What comes from disks and peers may be absurd. `b` isn't negative.
  static int64_t sum(int64_t a, int64_t b) noexcept {
    constexpr auto most = std::numeric_limits<int64_t>::max();
    return a > most - b ? most : a + b;
  }

  static int64_t difference(int64_t a, int64_t b) noexcept {
    int64_t exact = 0;
    if (!__builtin_sub_overflow(a, b, &exact))
      return exact;
    return a < b ? std::numeric_limits<int64_t>::min() : std::numeric_limits<int64_t>::max();
  }

  int64_t newest_ns_ = 0; ///< The stamp of the log's last entry.
  std::optional<reading> known_;
  int64_t lag_ns_ = 0; ///< Exact, and negative if the log is ahead. Only a leader's is current.
  bool is_doubtful_ = false;
  bool counts_from_newest_ = false;
};

} // namespace caucus::raft
