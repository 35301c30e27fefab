#pragma once

#include "actors/modules/common/handler_probe.hpp"
#include "actors/records/record_space.hpp"
#include "actors/reports/actor_board.hpp"
#include "base/feature_level.hpp"

#include <functional>

namespace caucus {

namespace outcomes {
class crash_file;
}

/// What a node gives to the machines of shards, and of groups that exchange messages. Machines may
/// outlive their node, so they share it.
struct machine_services {
  std::shared_ptr<record_space> records;
  std::shared_ptr<actor_board> board;
  /// Tells the relay that a group has messages to deliver. Called on the machine's thread.
  std::function<void(const actor_board::gauge_ptr&)> on_messages;
  std::shared_ptr<handler_probe> probe{}; ///< Null outside tests.
  /// Like `on_messages`, for outside calls.
  std::function<void(const actor_board::gauge_ptr&)> on_calls{};
  /// Only for what a leader proposes, because replicas may see different feature levels.
  std::function<uint16_t()> level_in_force = [] { return feature_level::newest; };
  std::shared_ptr<outcomes::crash_file> crashes{}; ///< May be null.
  bool is_simulated = false; ///< Random numbers are seeded, so that a run can be repeated.
};

} // namespace caucus
