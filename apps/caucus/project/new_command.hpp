#pragma once

#include "apps/caucus/command.hpp"

namespace caucus_tool {

/// Adds `caucus new`, which writes a small project. Parsing stores the action to run in `selected`.
void add_new_command(CLI::App& app, command& selected);

} // namespace caucus_tool
