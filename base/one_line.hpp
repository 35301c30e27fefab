#pragma once

#include "base/hex.hpp"
#include "base/printable.hpp"

#include <string>
#include <string_view>

namespace caucus {

constexpr bool is_control_character(char x) noexcept {
  return static_cast<unsigned char>(x) < ' ' || x == '\x7f';
}

/// Escapes a user's text for a log line, so that it can't begin a line of its own or reorder one.
inline std::string on_one_line(std::string_view text) { return printable(text); }

} // namespace caucus
