#include "caucus/detail/classes/ordered_key.hpp"

#include <bit>
#include <cmath>

namespace caucus::classes {

namespace {

// In a text, each zero byte is followed by one of these.
constexpr char end_of_text = 0;
constexpr char literal_zero = 1;

} // namespace

void append_key_number(std::string& to, uint64_t number, size_t bytes) {
  while (bytes-- > 0)
    to.push_back(static_cast<char>(number >> 8 * bytes));
}

uint64_t take_key_number(std::string_view& from, size_t bytes) {
  uint64_t number = 0;
  for (const char byte : from.substr(0, bytes))
    number = number << 8 | static_cast<uint8_t>(byte);
  from = from.substr(bytes);
  return number;
}

void append_key_float(std::string& to, double number) {
  constexpr uint64_t quiet_nan = 0x7ff8'0000'0000'0000;
  const auto bits = std::isnan(number) ? quiet_nan
                    : number == 0      ? 0
                                       : std::bit_cast<uint64_t>(number);
  append_key(to, number < 0 ? ~bits : bits ^ sign_bit<int64_t>);
}

double take_key_float(std::string_view& from) {
  const auto bits = take_key<uint64_t>(from);
  return std::bit_cast<double>(bits < sign_bit<int64_t> ? ~bits : bits ^ sign_bit<int64_t>);
}

void append_key_text(std::string& to, std::string_view text) {
  for (size_t zero = 0; (zero = text.find('\0')) != text.npos; text.remove_prefix(zero + 1))
    to.append(text.substr(0, zero + 1)).push_back(literal_zero);
  to.append(text).append({'\0', end_of_text});
}

std::string take_key_text(std::string_view& from) {
  for (std::string text;; text += '\0') {
    const auto piece = from.substr(0, from.find('\0'));
    const bool is_last = from.at(piece.size() + 1) == end_of_text;
    text += piece;
    from.remove_prefix(piece.size() + 2);
    if (is_last)
      return text;
  }
}

} // namespace caucus::classes
