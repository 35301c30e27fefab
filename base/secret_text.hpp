#pragma once

#include "base/result.hpp"

#include <algorithm>
#include <string>
#include <string_view>

// Errors about command lines and settings end up in logs, so they must not repeat a secret.
namespace caucus {

/// Leaves out the password of each `USER:PASSWORD@HOST` in `text`.
inline std::string without_passwords(std::string text) {
  for (auto at = text.find('@'); at != std::string::npos; at = text.find('@', at + 1)) {
    const auto user = text.find_last_of(" /,='\"", at) + 1; // 0 if there is none.
    if (const auto colon = text.find(':', user); colon < at) {
      text.erase(colon, at - colon);
      at = colon;
    }
  }
  return text;
}

/// Replaces each part of `text` that has the form of a cluster's secret, which is 64 hexadecimal
/// digits. That includes a secret that has lost a few digits. Addresses lose their passwords.
inline std::string without_secrets(std::string text) {
  constexpr std::string_view digits = "0123456789abcdefABCDEF";
  constexpr std::string_view replacement = "(not shown, because it may be a secret)";
  constexpr size_t hidden_digits_min = 48;
  for (auto first = text.find_first_of(digits); first != std::string::npos;) {
    auto length = std::min(text.find_first_not_of(digits, first), text.size()) - first;
    if (length >= hidden_digits_min) {
      text.replace(first, length, replacement);
      length = replacement.size();
    }
    first = text.find_first_of(digits, first + length);
  }
  return without_passwords(std::move(text));
}

inline error without_secrets(error reason) {
  return {reason.code, without_secrets(std::move(reason.what))};
}

/// A word of a command line that nobody expects, for an error. It may be or hold a password or a
/// token, so only a name in small letters is shown: `--name=value` becomes `--name`, and `-pWord`
/// becomes `-p…`.
inline std::string shown_word(std::string_view word) {
  constexpr std::string_view of_names = "abcdefghijklmnopqrstuvwxyz-_.";
  constexpr size_t name_bytes_max = 40;
  constexpr size_t shown_of_others = 2;
  const auto name = word.substr(0, word.find_first_of("=: \t\n"));
  const bool is_name = name.starts_with("--") || name.find_first_not_of(of_names) == name.npos;
  if (!is_name || name.size() > name_bytes_max)
    return std::string{name.substr(0, shown_of_others)} + "…";
  const bool is_complete =
    name.size() == word.size() || (word[name.size()] == '=' && word[0] == '-');
  return std::string{name} + (is_complete ? "" : word[name.size()] + std::string{"…"});
}

} // namespace caucus
