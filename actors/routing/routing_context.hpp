#pragma once

#include "actors/routing/routing_table.hpp"
#include "actors/routing/tail_share.hpp"
#include "actors/routing/tick_roster.hpp"

namespace caucus {

/// In place of a group's id, which is odd: the message is a part of a call between two nodes.
inline constexpr group_id calls_group{2};

/// The number of the worker, and of the dispatcher, that runs a group. A group's id is odd.
inline size_t worker_of(group_id group, size_t workers) {
  return workers <= 1 ? 0 : group.value() / 2 % workers;
}

/// How messages and ticks reach the node's replicas, and how much memory those may take.
struct routing_context {
  routing_table routes;
  tick_roster ticks;
  std::vector<received_address> dispatchers; ///< One for each group worker.
  std::shared_ptr<budget> inbound;           ///< Bytes that are received and not yet handled.
  std::shared_ptr<budget> uncommitted;       ///< Bytes of all groups' unanswered commands.
  /// How much of its log each group keeps in memory. The pulse sets it.
  std::atomic<uint64_t> tail_bytes_kept{tail_bytes_kept_of(0)};

  [[nodiscard]] size_t worker_of(group_id group) const {
    return caucus::worker_of(group, dispatchers.size());
  }
};

using routing_context_ptr = std::shared_ptr<routing_context>;

} // namespace caucus
