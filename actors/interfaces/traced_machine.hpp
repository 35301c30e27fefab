#pragma once

#include "caucus/state_machine.hpp"

namespace caucus {

/// A running hash of everything that a group's handlers have produced (ADR 0058).
struct machine_trace {
  uint64_t hash = 0;
  /// False if this replica may rightly differ from those that run another version of the program.
  bool is_comparable = true;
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
  [[nodiscard]] virtual std::string describe_command(const shared_bytes& command) const = 0;
};

} // namespace caucus
