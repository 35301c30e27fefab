#pragma once

#include <string>

namespace caucus::wal_tool {

/// Runs the log's commands as the program `caucus-wal`, and returns the exit status.
int run_program(int argc, char** argv, const std::string& version);

} // namespace caucus::wal_tool
