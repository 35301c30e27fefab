#pragma once

#include "actors/node/logging/journal.hpp"

#include <iostream>
#include <string>

namespace kv {

/// Says why a command has failed. @returns its exit status.
inline int fail(const std::string& why) {
  std::cerr << caucus::journal_prefix(caucus::log_level::error) << "caucus-kv: " << why
            << std::endl;
  return 1;
}

} // namespace kv
