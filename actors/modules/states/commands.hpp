#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

/// A query, in the form of a request of `name_list_actor`
inline constexpr own_command list_names{14};

} // namespace caucus::commands
