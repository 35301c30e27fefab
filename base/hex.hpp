#pragma once

#include <array>
#include <charconv>
#include <concepts>
#include <ranges>
#include <string>

namespace caucus {

/// Appends two lower-case hexadecimal digits.
inline std::string& append_hex(std::string& to, unsigned char byte) {
  constexpr std::string_view digits = "0123456789abcdef";
  return to.append({digits[byte >> 4U], digits[byte & 15U]});
}

/// Two digits for each byte.
template <std::ranges::range Bytes>
std::string to_hex(const Bytes& bytes) {
  std::string text;
  for (const auto byte : bytes)
    append_hex(text, static_cast<unsigned char>(byte));
  return text;
}

/// Without leading zeros.
std::string to_hex(std::integral auto number) {
  std::array<char, 20> digits{};
  return {digits.data(), std::to_chars(digits.begin(), digits.end(), number, 16).ptr};
}

} // namespace caucus
