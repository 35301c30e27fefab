#include "base/base64.hpp"

#include <array>
#include <cstdint>

namespace caucus {

namespace {

constexpr std::string_view base64_digits =
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

constexpr auto base64_values = [] {
  std::array<int8_t, 256> all{};
  all.fill(-1);
  for (size_t i = 0; i < base64_digits.size(); ++i)
    all[static_cast<unsigned char>(base64_digits[i])] = static_cast<int8_t>(i);
  all['-'] = all['+'];
  all['_'] = all['/'];
  return all;
}();

} // namespace

void append_base64(std::string& to, std::string_view bytes) {
  for (size_t i = 0; i < bytes.size(); i += 3) {
    uint32_t three = 0;
    for (size_t j = i; j < i + 3; ++j)
      three = three << 8 | (j < bytes.size() ? static_cast<unsigned char>(bytes[j]) : 0);
    for (size_t j = 0; j < 4; ++j)
      to += i + j > bytes.size() ? '=' : base64_digits[three >> (18 - 6 * j) & 63];
  }
}

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 == 0) // Otherwise it has no padding.
    for (int i = 0; i < 2 && !text.empty() && text.back() == '='; ++i)
      text.remove_suffix(1);
  if (text.size() % 4 == 1)
    return std::nullopt;
  std::string bytes;
  bytes.reserve(text.size() * 3 / 4);
  uint32_t held = 0;
  int bits = 0;
  for (const char x : text) {
    const auto value = base64_values[static_cast<unsigned char>(x)];
    if (value < 0)
      return std::nullopt;
    held = held << 6 | static_cast<uint32_t>(value);
    bits += 6;
    if (bits >= 8) {
      bits -= 8;
      bytes += static_cast<char>(held >> bits & 0xff);
    }
  }
  return bytes;
}

} // namespace caucus
