#pragma once

#include "apps/caucus/cluster/command_builder.hpp"

namespace caucus_tool {

/// Adds the commands for actors, their messages and their kinds.
void add_actor_commands(command_builder& builder);

} // namespace caucus_tool
