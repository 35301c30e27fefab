#pragma once

#include <string>

namespace caucus_tool {

/// Runs the command that the arguments name, and returns its exit status.
int run_command_line(int argc, char** argv, const std::string& version);

} // namespace caucus_tool
