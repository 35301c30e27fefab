#pragma once

#include <string>
#include <string_view>

namespace caucus {

constexpr bool is_control_character(char x) noexcept {
  return static_cast<unsigned char>(x) < ' ' || x == '\x7f';
}

/// Writes control characters as `\x0a`, so that a user's text can't begin a line of its own.
inline std::string on_one_line(std::string_view text) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string line;
  for (const char x : text) {
    const auto code = static_cast<unsigned char>(x);
    if (is_control_character(x))
      line.append("\\x").append({digits[code >> 4], digits[code & 15]});
    else
      line += x;
  }
  return line;
}

} // namespace caucus
