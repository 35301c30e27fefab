#include "actors/cluster/health/sentences.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// The length at which an error text is cut when it is quoted in a sentence.
constexpr size_t reason_bytes_max = 300;

bool continues_character(char byte) { return (static_cast<unsigned char>(byte) & 0xc0U) == 0x80; }

} // namespace

std::string format_nodes(const std::vector<node_id>& nodes, std::string_view conjunction) {
  std::string text = nodes.size() == 1 || conjunction == "or" ? "node " : "nodes ";
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (i > 0)
      text += i + 1 < nodes.size() ? ", " : " " + std::string{conjunction} + " ";
    text += std::to_string(nodes[i].value());
  }
  return text;
}

std::string format_duration(int64_t time_ms) {
  constexpr int64_t minute = 60;
  constexpr int64_t hour = 60 * minute;
  constexpr int64_t day = 24 * hour;
  const auto seconds = std::max<int64_t>(time_ms / 1000, 1);
  if (seconds < 2 * minute)
    return std::to_string(seconds) + " s";
  if (seconds < 2 * hour)
    return std::to_string(seconds / minute) + " min";
  return seconds < 2 * day ? std::to_string(seconds / hour) + " h"
                           : std::to_string(seconds / day) + " days";
}

std::string as_sentence(std::string text) {
  if (text.empty())
    return text;
  if (text.front() >= 'a' && text.front() <= 'z')
    text.front() = static_cast<char>(text.front() - 'a' + 'A');
  if (text.back() != '.')
    text += '.';
  return text;
}

std::string to_single_line(std::string text) {
  std::replace_if(
    text.begin(), text.end(), [](unsigned char x) { return x < ' ' || x == 0x7f; }, ' ');
  return text;
}

std::string to_short_line(std::string text) {
  text = to_single_line(std::move(text));
  if (text.size() <= reason_bytes_max)
    return text;
  auto end = reason_bytes_max;
  while (end > 0 && continues_character(text[end]))
    --end;
  return text.substr(0, end) + "…";
}

} // namespace caucus
