#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command unpark{26};        ///< The name of an actor
inline constexpr own_command control_actor{28}; ///< `actor_control`

} // namespace caucus::commands

namespace caucus {

enum class actor_action : uint8_t { pause, resume, erase };

/// A command of an operator.
struct actor_control {
  actor_action action = actor_action::pause;
  std::string actor{}; ///< Ignored in a plain group.
};

template <class F>
auto inspect(F& f, actor_control& x) {
  return f(x.action, x.actor);
}

} // namespace caucus
