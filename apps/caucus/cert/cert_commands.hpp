#pragma once

#include "apps/caucus/command.hpp"

namespace caucus_tool {

/// Adds `caucus cert` and its subcommands, which create and show certificates. Parsing stores the
/// action to run in `selected`.
void add_cert_commands(CLI::App& app, command& selected);

} // namespace caucus_tool
