#pragma once

#include "actors/reports/replica_facts.hpp"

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
