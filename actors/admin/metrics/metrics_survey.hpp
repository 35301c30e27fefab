#pragma once

#include "actors/messages/group_board.hpp"
#include "base/ids.hpp"

#include <chrono>
#include <map>
#include <mutex>
#include <string>
#include <vector>

namespace caucus {

/// Looks through all groups of a node for what `/metrics` says of them. Thread-safe.
class metrics_survey {
public:
  using time_point = std::chrono::steady_clock::time_point;

  static constexpr size_t busiest_max = 10;

  struct busy_group {
    uint64_t heat = 0;
    std::string name;
    uint64_t executed = 0; ///< Since the node started.
  };

  struct summary {
    /// By member, the most entries that it lacks of a group led here, where it lags most.
    std::map<node_id, uint64_t> lags;
    std::vector<busy_group> busiest; ///< Lately; the busiest first.
  };

  summary look(const group_board& board, time_point now);

private:
  std::mutex mutex_;
  time_point cooled_;
};

} // namespace caucus
