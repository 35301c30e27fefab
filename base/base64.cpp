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
  const auto byte_at = [bytes](size_t i) -> uint32_t {
    return i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 0;
  };
  auto next = to.insert(to.end(), (bytes.size() + 2) / 3 * 4, '=');
  for (size_t i = 0; i < bytes.size(); i += 3) {
    const auto bits = byte_at(i) << 16 | byte_at(i + 1) << 8 | byte_at(i + 2);
    for (size_t j = 0; j < 4 && i + j <= bytes.size(); ++j)
      *next++ = base64_digits[bits >> (18 - 6 * j) & 63];
  }
}

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 == 0) // Otherwise it has no padding.
    for (int i = 0; i < 2 && !text.empty() && text.back() == '='; ++i)
      text.remove_suffix(1);
  if (text.size() % 4 == 1)
    return std::nullopt;
  const auto value_at = [text](size_t i) -> int32_t {
    return i < text.size() ? base64_values[static_cast<unsigned char>(text[i])] : 0;
  };
  std::string bytes((text.size() + 3) / 4 * 3, '\0');
  auto next = bytes.begin();
  for (size_t i = 0; i < text.size(); i += 4) {
    const auto bits =
      value_at(i) << 18 | value_at(i + 1) << 12 | value_at(i + 2) << 6 | value_at(i + 3);
    if (bits < 0) // One of the four characters is not a digit.
      return std::nullopt;
    *next++ = static_cast<char>(bits >> 16);
    *next++ = static_cast<char>(bits >> 8);
    *next++ = static_cast<char>(bits);
  }
  bytes.resize(text.size() * 3 / 4);
  return bytes;
}

} // namespace caucus
