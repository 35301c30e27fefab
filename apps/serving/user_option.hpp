#pragma once

#include <cstdlib>
#include <optional>
#include <string>

namespace serving {

inline constexpr const char* user_option_usage =
  "--user needs NAME:PASSWORD, or NAME with the password in the variable CAUCUS_KV_PASSWORD";

/// Completes the value of `--user` to `NAME:PASSWORD`. Returns nothing if a part is missing.
inline std::optional<std::string> complete_login(const std::string& given) {
  if (given.empty() || given.starts_with(':'))
    return std::nullopt;
  if (given.find(':') != given.npos)
    return given;
  const char* const password = std::getenv("CAUCUS_KV_PASSWORD");
  return password != nullptr ? std::optional{given + ':' + password} : std::nullopt;
}

} // namespace serving
