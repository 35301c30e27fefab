#pragma once

#include "base/hex.hpp"

#include <string>
#include <string_view>

namespace caucus {

constexpr bool is_control_character(char x) noexcept {
  return static_cast<unsigned char>(x) < ' ' || x == '\x7f';
}

/// Writes control characters as `\x0a`, so that a user's text can't begin a line of its own.
inline std::string on_one_line(std::string_view text) {
  std::string line;
  for (const char x : text) {
    if (is_control_character(x))
      append_hex(line.append("\\x"), static_cast<unsigned char>(x));
    else
      line += x;
  }
  return line;
}

} // namespace caucus
