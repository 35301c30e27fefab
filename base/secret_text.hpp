#pragma once

#include "base/result.hpp"

#include <algorithm>
#include <string>
#include <string_view>

// Errors about command lines and settings end up in logs, so they must not repeat a secret.
namespace caucus {

/// Replaces each part of `text` that has the form of a cluster's secret, which is 64 hexadecimal
/// digits. That includes a secret that has lost a few digits.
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
  return text;
}

inline error without_secrets(error reason) {
  return {reason.code, without_secrets(std::move(reason.what))};
}

/// A word of a command line, for an error. An option loses its value, which may be a password or a
/// token: `--name=value` becomes `--name`, and the single word `--name value` becomes `--name …`.
inline std::string shown_word(std::string_view word) {
  const auto end = word.starts_with('-') ? word.find_first_of("=: \t\n") : std::string_view::npos;
  std::string shown{word.substr(0, end)};
  if (end != std::string_view::npos && word[end] != '=')
    shown.append(word[end] == ':' ? ":…" : " …");
  return without_secrets(std::move(shown));
}

} // namespace caucus
