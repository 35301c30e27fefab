#include "apps/kv/etcd_flags/value_syntax.hpp"

#include "apps/kv/http_address.hpp"
#include "base/ascii_case.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace kv::etcd_flags {

namespace {

/// Returns 0 for an unknown unit.
double nanoseconds_in(std::string_view unit) {
  constexpr std::pair<std::string_view, double> units[] = {{"ns", 1},   {"us", 1e3},  {"µs", 1e3},
                                                           {"μs", 1e3}, {"ms", 1e6},  {"s", 1e9},
                                                           {"m", 60e9}, {"h", 3600e9}};
  for (const auto& [name, nanoseconds] : units)
    if (name == unit)
      return nanoseconds;
  return 0;
}

} // namespace

caucus::result<url> parse_url(std::string_view text) {
  const auto invalid = [text](const std::string& problem) {
    return caucus::error{caucus::errc::invalid_option, "'" + std::string{text} + "': " + problem};
  };
  const auto scheme = caucus::to_lower_case(std::string{text.substr(0, text.find(':'))});
  if (scheme == "unix" || scheme == "unixs")
    return invalid("Unix sockets aren't supported; use a loopback address");
  const auto parsed = parse_http_url(text);
  if (!parsed || parsed->scheme.empty())
    return invalid("expected http://HOST:PORT or https://HOST:PORT");
  return url{std::string{text}, parsed->address, parsed->is_https()};
}

std::optional<bool> parse_boolean(std::string_view text) {
  const auto word = caucus::to_lower_case(std::string{text});
  if (word == "true" || word == "t" || word == "1")
    return true;
  if (word == "false" || word == "f" || word == "0")
    return false;
  return std::nullopt;
}

std::optional<int64_t> parse_integer(std::string_view text) {
  auto digits = caucus::to_lower_case(std::string{text});
  std::erase(digits, '_');
  const bool is_negative = digits.starts_with('-');
  if (is_negative || digits.starts_with('+'))
    digits.erase(0, 1);
  int base = digits.starts_with('0') ? 8 : 10;
  for (const auto& [prefix, its_base] : {std::pair{"0x", 16}, {"0o", 8}, {"0b", 2}})
    if (digits.starts_with(prefix)) {
      base = its_base;
      digits.erase(0, 2);
      break;
    }
  int64_t number = 0;
  const auto* const end = digits.data() + digits.size();
  const auto parsed = std::from_chars(digits.data(), end, number, base);
  if (parsed.ec != std::errc{} || parsed.ptr != end || digits.starts_with('-'))
    return std::nullopt;
  return is_negative ? -number : number;
}

std::optional<std::chrono::nanoseconds> parse_duration(std::string_view text) {
  constexpr std::string_view digits = "0123456789.";
  constexpr double nanoseconds_max = 9e18;
  if (text == "0")
    return std::chrono::nanoseconds{0};
  if (text.empty())
    return std::nullopt;
  double total = 0;
  while (!text.empty()) {
    const auto number = text.substr(0, text.find_first_not_of(digits));
    text.remove_prefix(number.size());
    const auto unit = text.substr(0, text.find_first_of(digits));
    text.remove_prefix(unit.size());
    double count = 0;
    const auto* const end = number.data() + number.size();
    const auto parsed = std::from_chars(number.data(), end, count);
    if (parsed.ec != std::errc{} || parsed.ptr != end || nanoseconds_in(unit) == 0)
      return std::nullopt;
    total += count * nanoseconds_in(unit);
  }
  if (total > nanoseconds_max)
    return std::nullopt;
  return std::chrono::nanoseconds{std::llround(total)};
}

} // namespace kv::etcd_flags
