#pragma once

#include "actors/modules/common/machine_module.hpp"

namespace caucus::modules {

/// What commands and operators can do to an actor. That is the `state_store`, or in a shard of
/// workflows the module that adds their rules to it.
class command_target : public machine_module {
public:
  /// Runs a command's handler, and commits its changes. Returns the result, which may be the
  /// handler's error. An error: the command was refused, and has changed nothing.
  virtual result<std::string> execute(const invocation& x) = 0;
  /// Removes the state, timers and watches of a named actor.
  virtual result<void> erase(const std::string& actor) = 0;
  /// Whether an operator may end the actor's pause.
  [[nodiscard]] virtual result<void> check_resume(const std::string& /*actor*/) const { return {}; }
};

/// Keeps the states of a group's actors, and runs handlers on them.
class state_store : public command_target {
public:
  /// Runs a query's handler. Throws what that throws.
  [[nodiscard]] virtual std::string evaluate(const invocation& x) const = 0;
  /// An object of the actor's class. Null: a named actor has no state.
  [[nodiscard]] virtual state_operations::pointer find_state(std::string_view actor) const = 0;
  /// An actor's state as it is stored. Nothing if it has none, or is too large to write quickly.
  [[nodiscard]] virtual std::optional<std::string> stored_state(std::string_view actor) const = 0;
  /// Only the digests of replicas that agree in this number can be compared.
  [[nodiscard]] virtual uint64_t digest_format() const = 0;
  /// As in `state_machine`.
  [[nodiscard]] virtual std::optional<index_t> applied_index() const { return std::nullopt; }
  [[nodiscard]] virtual std::string describe() const = 0;
};

} // namespace caucus::modules
