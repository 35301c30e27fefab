#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace caucus {

constexpr char to_lower_case(char x) noexcept {
  return x >= 'A' && x <= 'Z' ? static_cast<char>(x - 'A' + 'a') : x;
}

inline std::string to_lower_case(std::string text) {
  for (auto& x : text)
    x = to_lower_case(x);
  return text;
}

/// Whether both are the same but for the case of the letters a to z, whatever the locale.
constexpr bool equal_without_case(std::string_view a, std::string_view b) noexcept {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](char x, char y) { return to_lower_case(x) == to_lower_case(y); });
}

} // namespace caucus
