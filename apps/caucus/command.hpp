#pragma once

#include <CLI/CLI.hpp>

#include <functional>
#include <stdexcept>

namespace caucus_tool {

/// What the command line asks for. Returns the exit status: 0 done; 1 refused or failed, with the
/// reason on standard error; 2 a wrong command line; 3 nobody knows what came of it; 4 an actor's
/// handler has returned an error.
using command = std::function<int()>;

/// Ends a command with this status and text.
class failure : public std::runtime_error {
public:
  failure(int status, const std::string& why) : std::runtime_error{why}, status_{status} {}

  [[nodiscard]] int status() const noexcept { return status_; }

private:
  int status_;
};

} // namespace caucus_tool
