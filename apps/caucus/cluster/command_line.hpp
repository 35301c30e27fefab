#pragma once

#include "apps/caucus/command.hpp"

namespace caucus_tool {

/// Adds the commands that contact a cluster. Parsing stores the action to run in `selected`.
void add_cluster_commands(CLI::App& app, command& selected);

} // namespace caucus_tool
