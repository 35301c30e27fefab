#pragma once

namespace kv {

/// Parses the command line and runs what it says. Returns the exit status: 0 done, 1 refused or
/// failed, 2 a wrong command line, 3 an outcome that is unknown.
int run_command_line(int argc, char** argv, const char* version);

} // namespace kv
