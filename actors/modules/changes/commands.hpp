#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command changes{17}; ///< A query: an index. The answer is `changed_actors`.

} // namespace caucus::commands
