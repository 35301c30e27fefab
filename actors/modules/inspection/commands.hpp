#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

/// A query: an actor's name, or nothing. The answer is JSON.
inline constexpr own_command show_state{16};
inline constexpr own_command inspect_actor{29}; ///< The same.

} // namespace caucus::commands
