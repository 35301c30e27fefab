#pragma once

#include "actors/call/own_commands.hpp"
#include "actors/modules/comparison/digest_votes.hpp"

namespace caucus::commands {

inline constexpr own_command compare{4}; ///< `digest_vote`

} // namespace caucus::commands
