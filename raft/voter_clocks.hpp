#pragma once

#include "base/instant.hpp"
#include "membership/configuration.hpp"

#include <optional>
#include <vector>

namespace caucus::raft {

/// Clocks that differ by less than this count as equal.
inline constexpr int64_t clock_tolerance_ns = 100'000'000;

/// If a majority of the voters has right clocks, the right time is between these two.
struct wall_range {
  int64_t earliest_ns = 0; ///< The latest time that a majority of all voters has reached.
  int64_t latest_ns = 0;   ///< The earliest time that a majority of all voters hasn't passed.

  [[nodiscard]] bool is_narrow() const noexcept {
    return latest_ns - earliest_ns <= clock_tolerance_ns;
  }
};

/// The wall clocks that a candidate has heard of in one election, its own among them.
class voter_clocks {
public:
  /// No clock shows more, and sums of two such times don't overflow.
  static constexpr int64_t wall_ns_max = (int64_t{1} << 62) - 1;

  /// The voter's clock showed `wall_ns` some time before `now`.
  void record(node_id voter, int64_t wall_ns, instant now);

  [[nodiscard]] bool has_all(const membership::configuration& members) const;
  /// Nothing unless a majority has told its clocks.
  [[nodiscard]] std::optional<wall_range> range(const membership::configuration& members,
                                                instant now) const;

private:
  struct clock {
    node_id voter;
    int64_t offset_ns = 0; ///< From our monotonic clock.
  };

  [[nodiscard]] std::optional<int64_t> wall_of(node_id voter, instant now) const;

  std::vector<clock> clocks_;
};

} // namespace caucus::raft
