#pragma once

#include "actors/reports/group_board.hpp"
#include "base/ids.hpp"

#include <chrono>
#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace caucus {

/// Scans all replicas of a node for the busiest groups and the followers' lag, for `/metrics`.
/// Thread-safe.
class group_scanner {
public:
  using time_point = std::chrono::steady_clock::time_point;

  static constexpr size_t busiest_max = 10;

  struct busy_group {
    uint64_t score = 0; ///< Executed entries, with older ones decayed.
    std::string name;
    uint64_t executed = 0; ///< Entries executed since the node started.
  };

  struct summary {
    /// For each follower, its greatest lag in entries among the groups that this node leads and in
    /// which it is the slowest member.
    std::map<node_id, uint64_t> lags;
    std::vector<busy_group> busiest; ///< Sorted by descending score.
  };

  summary scan(const group_board& board, time_point now);

private:
  std::mutex mutex_;
  time_point decayed_at_;
};

} // namespace caucus
