#pragma once

#include "base/rng.hpp"

#include <string>

namespace outcomes_test {

/// They have nothing in common with each other, so no difference is short by chance.
inline std::string random_bytes(caucus::rng& random, size_t size) {
  std::string bytes(size, '\0');
  for (auto& x : bytes)
    x = static_cast<char>(random.next());
  return bytes;
}

} // namespace outcomes_test
