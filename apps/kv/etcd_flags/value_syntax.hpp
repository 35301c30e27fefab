#pragma once

#include "base/endpoint.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

/// The syntax of the values of etcd's flags, which is mostly that of Go.
namespace kv::etcd_flags {

struct url {
  std::string text; ///< As it was written.
  caucus::endpoint address;
  bool is_https = false;
};

/// `http://HOST:PORT` or `https://HOST:PORT`.
caucus::result<url> parse_url(std::string_view text);

std::optional<bool> parse_boolean(std::string_view text);

/// Decimal, or with a prefix: `0x` for hexadecimal, `0b` for binary, and `0o` or `0` for octal.
std::optional<int64_t> parse_integer(std::string_view text);

/// Numbers with units, such as `1h30m` or `0.5s`. Negative durations are invalid.
std::optional<std::chrono::nanoseconds> parse_duration(std::string_view text);

} // namespace kv::etcd_flags
