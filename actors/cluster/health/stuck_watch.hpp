#pragma once

#include "actors/reports/replica_table.hpp"

namespace caucus::cluster {

/// Finds the state machines that stay in one call, from samples. Pure.
class stuck_watch {
public:
  /// `busy`: by group, the number of the call that is running.
  replica_table::stuck_handlers sample(const std::map<std::string, uint64_t>& busy,
                                       int64_t now_ns) {
    constexpr int64_t ns_per_ms = 1'000'000;
    constexpr int64_t stuck_after_ms = 1000;
    replica_table::stuck_handlers stuck;
    const auto before = std::exchange(calls_, {});
    for (const auto& [group, number] : busy) {
      const auto known = before.find(group);
      const bool is_same = known != before.end() && known->second.number == number;
      const auto since_ns = is_same ? known->second.since_ns : now_ns;
      calls_.emplace(group, call{number, since_ns});
      if (const auto running_ms = (now_ns - since_ns) / ns_per_ms; running_ms >= stuck_after_ms)
        stuck.emplace(group, running_ms);
    }
    return stuck;
  }

private:
  struct call {
    uint64_t number = 0;
    int64_t since_ns = 0;
  };

  std::map<std::string, call> calls_;
};

} // namespace caucus::cluster
