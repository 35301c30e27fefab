#pragma once

#include "actors/reports/replica_facts.hpp"

#include <optional>

namespace caucus {

/// What a replica remembers in order to report its facts.
struct replica_report_state {
  replica_facts facts{}; ///< As the node's table has them.
  index_t replay_end{};  ///< It is replaying until its machine has come this far.
  /// Followers should have what was committed one to two periods ago. So those of a busy group
  /// aren't behind all the time.
  index_t due{};
  index_t next_due{};
  int64_t next_period_ns = 0;
  /// For how long the previous leader has been reported during an election. Empty at other times.
  std::optional<uint64_t> election_ticks{};

  /// Returns whether to go on reporting the previous leader. An election that starts while the
  /// replica has a leader is normally a transfer, and commands wait for its end. A drain has so
  /// many of those that no node would be ready if each counted as a fault.
  bool follow_election(term_t term, bool awaits_leader, uint64_t ticks_max) {
    const auto ticks = election_ticks.value_or(0);
    const bool is_recent =
      facts.leader != node_id{} && term.value() > facts.term && awaits_leader && ticks < ticks_max;
    election_ticks = is_recent ? std::optional{ticks} : std::nullopt;
    return is_recent;
  }

  void note_commit(index_t commit, int64_t now_ns, bool is_asleep) {
    constexpr int64_t period_ns = 1'000'000'000;
    if (!is_asleep && now_ns < next_period_ns)
      return;
    due = is_asleep ? commit : next_due;
    next_due = commit;
    next_period_ns = now_ns + period_ns;
  }
};

} // namespace caucus
