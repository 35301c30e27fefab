#pragma once

#include "actors/cluster/records/records.hpp"
#include "base/result.hpp"

namespace caucus::cluster {

/// Where one replica's log ends. Its fields are on the wire.
struct log_summary {
  uint64_t last_term = 0;
  uint64_t last = 0;
  uint64_t committed = 0;
  bool has_vote = false; ///< False: the replica is a newcomer.
  bool has_leader = false;
  node_set voters{};   ///< Of its newest configuration,
  node_set outgoing{}; ///< and those before, if that is a joint one.
};

/// How a group without a majority would go on.
struct recovery_plan {
  std::map<uint64_t, log_summary> replicas{}; ///< Those that have answered, by node.
  uint64_t survivor = 0;                      ///< The node with the newest log.
  node_set lost{};                            ///< Voters whose data is gone.
  node_set silent{};                          ///< The catalog's voters that the recovery removes.
  bool is_done = false;
};

/// Chooses the survivor among `plan.replicas`, and fills in the rest. Fails if the group doesn't
/// need a recovery, or nothing is left of it. Pure.
result<recovery_plan> plan_recovery(recovery_plan plan);

} // namespace caucus::cluster
