#pragma once

#include "persistence/disk/journal.hpp"

#include <iostream>
#include <string>

namespace kv {

/// Prints an error message. @returns the exit status for a failed command.
inline int fail(const std::string& message) {
  std::cerr << caucus::journal_prefix(caucus::log_level::error) << "caucus-kv: " << message
            << std::endl;
  return 1;
}

} // namespace kv
