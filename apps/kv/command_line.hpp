#pragma once

namespace kv {

/// Parses the command line and runs the command. Returns the exit status: 0 for success, 1 if the
/// request was refused or failed, 2 for an invalid command line, 3 if the outcome is unknown.
int run_command_line(int argc, char** argv, const char* version);

} // namespace kv
