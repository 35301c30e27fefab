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

inline constexpr std::string_view secret_digits = "0123456789abcdefABCDEF";
/// A cluster's secret has 64 digits, but one that has lost a few is still worth hiding.
inline constexpr size_t secret_digits_min = 48;
inline constexpr size_t token_length_min = 16;
inline constexpr std::string_view hidden_text = "(not shown, because it may be a secret)";

inline bool looks_like_secret(std::string_view text) {
  return text.size() >= secret_digits_min && text.find_first_not_of(secret_digits) == text.npos;
}

/// Replaces each part of `text` that looks like a cluster's secret. Addresses lose their passwords.
inline std::string without_secrets(std::string text) {
  for (auto first = text.find_first_of(secret_digits); first != std::string::npos;) {
    auto length = std::min(text.find_first_not_of(secret_digits, first), text.size()) - first;
    if (length >= secret_digits_min) {
      text.replace(first, length, hidden_text);
      length = hidden_text.size();
    }
    first = text.find_first_of(secret_digits, first + length);
  }
  return without_passwords(std::move(text));
}

inline error without_secrets(error reason) {
  return {reason.code, without_secrets(std::move(reason.what))};
}

inline constexpr size_t shown_name_bytes_max = 40;

/// Whether `text` is written like the name of a subcommand or an option.
inline bool looks_like_name(std::string_view text) {
  return text.size() <= shown_name_bytes_max
         && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-_.") == text.npos;
}

/// A word of a command line that nobody expects, for an error. It may be or hold a password or a
/// token, so only the name of an option is shown: `--name=value` becomes `--name`, `name=value`
/// becomes `name=…`, and `-pWord` becomes `-p…`.
inline std::string shown_word(std::string_view word) {
  const auto name = word.substr(0, word.find_first_of("=: \t\n"));
  const auto rest = word.substr(name.size());
  if (!word.starts_with('-'))
    return looks_like_name(name) && rest.starts_with('=') ? std::string{name} + "=…"
                                                          : std::string{hidden_text};
  if (word.starts_with("--") ? name.size() > shown_name_bytes_max : !looks_like_name(name))
    return std::string{word.substr(0, 2)} + "…";
  return std::string{name} + (rest.empty() || rest.starts_with('=') ? "" : "…");
}

} // namespace caucus
