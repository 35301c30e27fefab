#pragma once

#include <CLI/CLI.hpp>

#include <functional>
#include <stdexcept>

namespace caucus_tool {

/// The action that the command line selects. Returns the exit status: 0 for success; 1 if the
/// request was refused or failed, with the reason on standard error; 2 for a wrong command line; 3
/// if the outcome is unknown; 4 if an actor's handler returned an error. `may-i-stop --reserve` has
/// two statuses of its own.
using command = std::function<int()>;

/// Thrown to end a command with an exit status and a message for standard error.
class failure : public std::runtime_error {
public:
  failure(int status, const std::string& message) : std::runtime_error{message}, status_{status} {}

  [[nodiscard]] int status() const noexcept { return status_; }

private:
  int status_;
};

} // namespace caucus_tool
