#include "base/printable.hpp"

#include "base/utf8.hpp"

#include <algorithm>
#include <format>
#include <utility>

namespace caucus {

namespace {

struct character {
  char32_t code = 0;
  size_t bytes = 1;
  bool is_valid = false; ///< If false, `code` is a single byte that isn't valid UTF-8.
};

/// Decodes the first UTF-8 character of `text`, which must not be empty.
character decode_first(std::string_view text) {
  const auto byte = [&](size_t i) { return static_cast<unsigned char>(text[i]); };
  const auto bytes = utf8_length(text);
  if (bytes <= 1)
    return {byte(0), 1, bytes == 1};
  char32_t code = byte(0) & (0x7FU >> bytes);
  for (size_t i = 1; i < bytes; ++i)
    code = code << 6 | (byte(i) & 0x3F);
  return {code, bytes, true};
}

bool is_within(char32_t code, std::initializer_list<std::pair<char32_t, char32_t>> ranges) {
  return std::any_of(ranges.begin(), ranges.end(), [&](const auto& range) {
    return code >= range.first && code <= range.second;
  });
}

/// Matches the control characters of ASCII and ISO 6429, bidirectional marks, Unicode's line and
/// paragraph separators, and the byte order mark.
bool needs_escape(char32_t code) {
  return is_within(code, {{0, 0x1F},
                          {0x7F, 0x9F},
                          {0x61C, 0x61C},
                          {0x200E, 0x200F},
                          {0x2028, 0x202E},
                          {0x2066, 0x2069},
                          {0xFEFF, 0xFEFF}});
}

/// For characters up to U+FFFF.
std::string as_unicode_escape(char32_t code) { return std::format("\\u{:04x}", uint32_t{code}); }

} // namespace

std::string printable(std::string_view text) {
  std::string output;
  while (!text.empty()) {
    const auto decoded = decode_first(text);
    if (decoded.is_valid && !needs_escape(decoded.code))
      output += text.substr(0, decoded.bytes);
    else
      output += decoded.code < 0x100 ? std::format("\\x{:02x}", uint32_t{decoded.code})
                                     : as_unicode_escape(decoded.code);
    text.remove_prefix(decoded.bytes);
  }
  return output;
}

std::string printable_lines(std::string_view text) {
  std::string output;
  for (auto end = text.find('\n'); end != text.npos; end = text.find('\n')) {
    output += printable(text.substr(0, end)) + '\n';
    text.remove_prefix(end + 1);
  }
  return output + printable(text);
}

std::string printable_json(std::string_view text) {
  std::string output;
  while (!text.empty()) {
    const auto decoded = decode_first(text);
    // In JSON, characters from DEL upwards occur only in strings, where an escape is equivalent.
    // Lower control characters occur only as white space between values, and must stay.
    if (decoded.is_valid && (decoded.code < 0x7F || !needs_escape(decoded.code)))
      output += text.substr(0, decoded.bytes);
    else
      output += as_unicode_escape(decoded.is_valid ? decoded.code : 0xFFFD);
    text.remove_prefix(decoded.bytes);
  }
  return output;
}

size_t display_width(std::string_view text) {
  // The standard library pads a text by Unicode's widths. No text is wider than it has bytes.
  const auto padding = std::formatted_size("{:{}}", text, text.size()) - text.size();
  return text.size() - padding;
}

} // namespace caucus
