#include "persistence/disk/setting_lines.hpp"

#include "base/ascii_case.hpp"
#include "base/secret_text.hpp"

#include <ranges>

namespace caucus {

std::vector<content_line> lines_with_content(const saved_text& file) {
  std::vector<content_line> lines;
  size_t number = 0;
  for (const auto line : std::views::split(file.text(), '\n')) {
    ++number;
    if (const std::string_view text{line}; !says_nothing(text))
      lines.push_back({number, trimmed(text)});
  }
  return lines;
}

result<setting_line> parse_setting(const content_line& line) {
  const auto equals = line.text.find('=');
  std::string name{trimmed(line.text.substr(0, equals))};
  // Errors quote a name. A token may end with `=`, and a file of tokens may be given by mistake.
  const bool may_be_token =
    equals >= token_length_min && line.text.find_first_not_of('=', equals) == line.text.npos;
  if (equals == line.text.npos || name.empty() || name.find_first_of(" \t:") != name.npos
      || may_be_token)
    return line.refuse("expected NAME = VALUE");
  const auto value = bare_value(line.text.substr(equals + 1));
  if (!value)
    return line.refuse(value.reason().what);
  if (name.starts_with("--"))
    name.erase(0, 2);
  std::ranges::replace(name, '_', '-');
  return setting_line{to_lower_case(std::move(name)), *value};
}

} // namespace caucus
