#pragma once

#include "caucus/state_machine.hpp"

#include <functional>

namespace caucus {

namespace outcomes {
class outcome_machine;
}

/// A running hash of everything that a group's handlers have produced (ADR 0058).
struct machine_trace {
  uint64_t hash = 0;
  /// False if this replica may rightly differ from those that run another version of the program.
  bool is_comparable = true;
};

/// Is asked before each call of a handler for an entry of the log.
class call_guard {
public:
  /// `position` is that of the message in a delivery, or 0. False: an operator has skipped the
  /// call.
  virtual bool begin_call(uint64_t position) = 0;

protected:
  ~call_guard() = default;
};

/// The machine of a replicated actor or a shard, which can say more than a user's own machine.
class traced_machine : public state_machine {
public:
  /// Null until the group has recorded a layout.
  [[nodiscard]] virtual const machine_trace* trace() const noexcept = 0;
  /// Whether the next program would have to execute handlers again unless there is a snapshot.
  /// False if a snapshot would harm the way back to the old program.
  [[nodiscard]] virtual bool wants_final_snapshot() const noexcept = 0;
  /// Names the message and the actor, without running any of the program's code.
  [[nodiscard]] virtual std::string describe_call(const shared_bytes& command,
                                                  uint64_t position) const = 0;
  [[nodiscard]] virtual bool is_self_persisting() const noexcept = 0;
  virtual void set_guard(call_guard* guard) noexcept = 0;
  /// The machine calls `wake` on any thread when it wants a call of `release_memory`.
  virtual void set_memory_waker(const std::function<void()>& /*wake*/) {}
  /// Gives back the memory that the node has asked for. Changes no result.
  virtual void release_memory() {}
  /// Null unless the group is a shard.
  [[nodiscard]] virtual outcomes::outcome_machine* as_shard() noexcept = 0;
};

} // namespace caucus
