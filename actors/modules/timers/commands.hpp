#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

/// The id of a watch whose actor is gone, or of a timer among the effects
inline constexpr own_command due{2};
inline constexpr own_command fire_timer{24}; ///< `timer_id`

} // namespace caucus::commands

namespace caucus::messaging {

struct timer_id {
  std::string actor{}; ///< Empty in a plain group.
  uint64_t number = 0; ///< The id that `effects::after` has returned.
};

template <class F>
auto inspect(F& f, timer_id& x) {
  return f(x.actor, x.number);
}

} // namespace caucus::messaging
