#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/messaging/call_formats.hpp"

namespace caucus::commands {

inline constexpr own_command step_calls{30};   ///< `call_step`
inline constexpr own_command read_answers{31}; ///< A query: `raw_reports`

} // namespace caucus::commands
