#pragma once

#include <iostream>
#include <string>

namespace counter {

/// Prints the reason, and returns the program's exit status.
inline int fail_with(const std::string& reason) {
  std::cerr << "caucus-counter: " << reason << '\n';
  return 1;
}

} // namespace counter
