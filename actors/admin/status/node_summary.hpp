#pragma once

#include "actors/admin/node_view.hpp"
#include "actors/admin/status/destination_report.hpp"

#include <map>
#include <string>
#include <string_view>

namespace caucus {

/// One node's contribution to `/v1/overview`. Its size doesn't depend on the number of groups.
struct node_summary {
  using latency_counts = decltype(duration_histogram::reading::counts);

  /// The figures that require a scan of all groups. Only a group's leader reports its actors and
  /// messages, so that a sum over all nodes counts each group once.
  struct group_figures {
    uint64_t replicas = 0;
    uint64_t unready = 0; ///< Replicas that can't serve clients, as when they have no leader.
    uint64_t leaders = 0; ///< Excludes leaders that have lost their majority.
    uint64_t actors = 0;
    uint64_t undelivered = 0;
    uint64_t dead_letters = 0;
    uint64_t paused_actors = 0;
    /// By follower, the most entries that it lacks in a group in which it is the slowest member.
    std::map<node_id, uint64_t> lags{};
    destination_report destinations{};

    static group_figures of(const node_view& node);
  };

  int64_t started_ms = 0;   ///< Changes with a restart, which resets the counters.
  int64_t monotonic_ms = 0; ///< Comparable only between summaries of the same process.
  uint64_t commands = 0;    ///< Answered here after the state machine executed or rejected them.
  uint64_t failures = 0;    ///< Commands that ended as not executed or unknown.
  latency_counts latencies{};
  group_figures groups{};

  /// Reads the counters, which is cheap. The caller fills in the other fields.
  static node_summary of(const node_metrics& metrics);
  static result<node_summary> read(std::string_view json);
  [[nodiscard]] std::string to_json() const;
};

} // namespace caucus
