#pragma once

#include "actors/reports/actor_board.hpp"
#include "actors/reports/clock_check.hpp"
#include "actors/reports/file_problems.hpp"
#include "actors/reports/group_board.hpp"
#include "actors/reports/leader_lines.hpp"
#include "actors/reports/led_groups.hpp"
#include "actors/reports/member_news.hpp"
#include "actors/reports/replica_table.hpp"
#include "actors/reports/shared_configurations.hpp"
#include "actors/reports/trace_board.hpp"
#include "base/generation.hpp"

namespace caucus {

/// What the node's replicas report about themselves, so that readers needn't ask or wake them.
struct report_context {
  group_board board;
  group_board catalog_board; ///< The catalog's replica, which isn't shown among the groups.
  std::shared_ptr<actor_board> actors = std::make_shared<actor_board>(); ///< Shared with machines.
  std::shared_ptr<trace_board> traces = std::make_shared<trace_board>(); ///< Likewise.
  replica_table replicas;
  shared_configurations configurations; ///< The members in these reports.
  unready_groups unready;
  member_news news;
  file_problems security_files;
  /// The last fetch of end users' keys has failed.
  std::atomic<bool> is_issuer_failing{false};
  /// The program has access rules, but its port is open to everybody.
  std::atomic<bool> ignores_access_rules{false};
  // A stopping node claims no further outside calls, and waits for the answers to the others.
  std::atomic<bool> is_ending_calls{false};
  std::atomic<bool> has_unreported_calls{false};
  led_groups led; ///< Filled when the node stops.
  // These two limit the log lines of all replicas together.
  leader_lines on_leaders;
  clock_check clock;

  [[nodiscard]] group_board& board_for(uint64_t generation) {
    return is_catalog(generation) ? catalog_board : board;
  }
  /// Returns null if this node has no replica of the catalog.
  [[nodiscard]] std::shared_ptr<const group_gauge> catalog_gauge() const {
    return catalog_board.find(std::string{directory_name});
  }
  /// Returns null if no replica of the catalog runs on this node.
  [[nodiscard]] membership::configuration_ptr catalog_members() const {
    return catalog_board.members_of(std::string{directory_name});
  }
};

using report_context_ptr = std::shared_ptr<report_context>;

} // namespace caucus
