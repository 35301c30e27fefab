#pragma once

#include "actors/reports/unready_groups.hpp"
#include "base/log.hpp"

#include <cstdint>
#include <mutex>
#include <string_view>

namespace caucus {

/// Logs changes of leaders. Up to ten changes a second get a line each. More, as when a node with
/// thousands of groups starts or dies, are summarized once a second, until all groups have a leader
/// or nothing changes. At the level `debug`, each change still gets its line. Thread-safe.
class leader_lines {
public:
  static constexpr uint64_t single_lines_max = 10;

  /// Reports one change with its log line.
  void tell(std::string_view line, int64_t now_ns, logger& log);
  /// Call this periodically. Logs the summary of the last second, if one is due.
  void sum_up(int64_t now_ns, size_t groups, const unready_groups& unready, logger& log);
  /// Logs the last summary when the node stops.
  void finish(size_t groups, const unready_groups& unready, logger& log);

private:
  static constexpr int64_t second_ns = 1'000'000'000;

  std::mutex mutex_;
  int64_t begin_ns_ = 0;    ///< The start of the current second.
  uint64_t told_ = 0;       ///< Changes with a line of their own in that second.
  uint64_t kept_ = 0;       ///< Changes that wait for a summary.
  bool is_crowded_ = false; ///< Whether all changes go into summaries.
};

} // namespace caucus
