#pragma once

#include "actors/cluster/health/stop_rule.hpp"
#include "base/result.hpp"
#include "membership/configuration.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace caucus {

// Whether a node may stop while some nodes don't report their replicas, below feature level 11.

/// A sample of a group's replication progress, taken on its leader.
struct leader_sample {
  struct follower {
    uint64_t match = 0;     ///< The last log index that the member is known to have.
    bool is_active = false; ///< The member has responded recently.
  };

  std::string name;
  membership::configuration members;
  uint64_t committed = 0;
  uint64_t last = 0;
  std::map<node_id, follower> progress{}; ///< Includes the leader.
  int64_t time_ms = 0;                    ///< Monotonic time of the sample.
};

/// Assesses from one sample what happens to the group if `nodes` stop. The result is final unless
/// it is `behind`.
stop_risk assess_stop(const leader_sample& now, const std::set<node_id>& nodes);
/// Assesses the same from two samples. A follower counts as caught up if it now has what the leader
/// had at the first sample, which also works in a busy group. For the other followers, estimates
/// the time to catch up.
stop_risk reassess_stop(const leader_sample& before, const leader_sample& now,
                        const std::set<node_id>& nodes);

/// What nodes exchange in `GET /v1/may-stop?local`.
std::string write_stop_risks(const stop_risks& risks);
result<stop_risks> read_stop_risks(std::string_view json);

} // namespace caucus
