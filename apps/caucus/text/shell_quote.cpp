#include "apps/caucus/text/shell_quote.hpp"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace caucus_tool {

std::string shell_quote(const std::string& text) {
  const auto is_plain = [](char c) {
    return (c & 0x80) != 0 || std::isalnum(static_cast<unsigned char>(c)) != 0
           || std::string_view{"_-./+@%:=,"}.find(c) != std::string_view::npos;
  };
  if (!text.empty() && std::all_of(text.begin(), text.end(), is_plain))
    return text;
  std::string escaped_text;
  for (const char c : text)
    escaped_text += c == '\'' ? std::string{R"('\'')"} : std::string{c};
  return "'" + escaped_text + "'";
}

} // namespace caucus_tool
