#pragma once

#include "actors/data/element_changes.hpp"
#include "actors/messaging/formats.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus::modules {

/// One call of a handler: from a client, an actor, a timer or a workflow.
struct invocation {
  const handler_row* row = nullptr; ///< Null if this program lacks it, or no handler runs.
  std::string_view arguments{};
  std::string_view actor{}; ///< Empty in a plain group.
  /// Only commands from outside are refused because too many messages wait. Otherwise two groups
  /// that are full of messages for each other would stay so.
  bool is_from_outside = false;
  uint64_t position = 0;                       ///< In a delivery, from 1.
  uint32_t message = 0;                        ///< Its id, in a client's call.
  std::string_view visitor{};                  ///< Encoded. Empty for a trusted sender.
  const messaging::envelope* origin = nullptr; ///< If an actor has sent it.
  uint64_t cause = 0;                          ///< See causes.hpp.
  /// Other handlers run for the same command. If one of them is late, all runs are repeated.
  bool shares_command = false;
  uint64_t seed = 0; ///< Unless it is 0, the random numbers come from it.
};

enum class wait_cause : uint8_t { slow_handler, upgrade };

/// Thrown before a call has changed anything, if its actor has to wait. A client's call is refused
/// for now, and a message or timer is parked.
struct call_deferred {
  wait_cause cause;
  std::string reason; ///< Completes "KIND/NAME has to wait, because ".
};

/// What a command does to one actor. The modules turn it into records. An import and an operator's
/// erasure make one too.
///
/// Modules take their parts out of it: `timers` the new timers in `prepare`, and others the
/// messages, effects and elements in `commit`. The record of the state itself is written last.
struct change_set {
  const invocation& call;
  effects asked; ///< Timers, messages and outside calls.

  // Only in a shard. A missing state means that the actor doesn't exist.
  std::optional<std::string> before{};
  std::optional<std::string> after{};
  data::element_changes elements{};
  /// `before` and `after` differ. A change of elements also changes their header in the state.
  bool has_new_state = false;
  bool keeps_index_keys = false; ///< An earlier module knows that `indexes` has nothing to do.

  std::string_view traced{}; ///< What stands for the outcome when replicas are compared.
};

} // namespace caucus::modules
