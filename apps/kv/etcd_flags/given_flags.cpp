#include "apps/kv/etcd_flags/given_flags.hpp"
#include "base/ascii_case.hpp"
#include "base/split_list.hpp"
#include "persistence/disk/saved_text.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <stdexcept>

namespace kv::etcd_flags {

namespace {

/// Templates, such as Helm's, write large integers as `8.589934592e+09`.
std::optional<int64_t> parse_integral_float(std::string_view text) {
  constexpr double exact_max = 9e15;
  double number = 0;
  const auto* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  if (parsed.ec != std::errc{} || parsed.ptr != end || std::trunc(number) != number
      || std::abs(number) > exact_max)
    return std::nullopt;
  return static_cast<int64_t>(number);
}

std::optional<int64_t> parse_yaml_integer(std::string_view text) {
  const auto number = parse_integer(text);
  return number ? number : parse_integral_float(text);
}

} // namespace

void given_flags::set(std::string_view name, given_value value) {
  if (value.text.empty())
    values_.erase(std::string{name});
  else
    values_.insert_or_assign(std::string{name}, std::move(value));
}

std::string given_flags::text(std::string_view name, std::string_view fallback) const {
  const auto found = values_.find(name);
  return found == values_.end() ? std::string{fallback} : found->second.text;
}

bool given_flags::is_on(std::string_view name) const {
  const auto word = caucus::to_lower_case(text(name, "false"));
  if (const auto value = parse_boolean(word))
    return *value;
  const bool is_yes = word == "yes" || word == "y" || word == "on";
  const bool is_no = word == "no" || word == "n" || word == "off";
  if (!is_from_file(name) || !(is_yes || is_no))
    refuse_value(name, "true or false");
  return is_yes;
}

std::optional<int64_t> given_flags::number(std::string_view name, int64_t min, int64_t max) const {
  if (!has(name))
    return std::nullopt;
  const auto value =
    is_from_file(name) ? parse_yaml_integer(text(name)) : parse_integer(text(name));
  if (!value || *value < min || *value > max)
    refuse_value(name, "a whole number" + (min == INT64_MIN ? "" : " from " + std::to_string(min))
                         + (max == INT64_MAX ? "" : " to " + std::to_string(max)));
  return value;
}

std::optional<std::chrono::nanoseconds> given_flags::duration(std::string_view name) const {
  if (!has(name))
    return std::nullopt;
  if (const auto count = parse_yaml_integer(text(name)); count && *count >= 0 && is_from_file(name))
    return std::chrono::nanoseconds{*count};
  const auto value = parse_duration(text(name));
  if (!value)
    refuse_value(name, "a duration such as 500ms, 5s or 1h30m");
  return value;
}

std::vector<std::string> given_flags::list(std::string_view name, std::string_view fallback) const {
  std::vector<std::string> items;
  for (const auto& item : caucus::split_list(text(name, fallback), ","))
    if (const auto bare = caucus::trimmed(item); !bare.empty()) // Also of spaces beyond ASCII.
      items.emplace_back(bare);
  return items;
}

std::vector<url> given_flags::urls(std::string_view name, std::string_view fallback) const {
  std::vector<url> all;
  for (const auto& item : list(name, fallback)) {
    auto parsed = parse_url(item);
    if (!parsed)
      refuse(name, "has " + parsed.reason().what);
    if (std::ranges::none_of(all, [&](const url& seen) { return seen.text == item; }))
      all.push_back(*std::move(parsed));
  }
  if (all.empty() && has(name))
    refuse_value(name, "URLs with commas between them");
  return all;
}

void given_flags::refuse(std::string_view name, const std::string& problem) const {
  throw flag_refusal{name, origin_of(name) + ' ' + problem};
}

void given_flags::refuse_value(std::string_view name, const std::string& expected) const {
  refuse(name, "is '" + text(name) + "'; expected " + expected);
}

void given_flags::cap(std::string_view name, int64_t max) {
  const auto given = number(name, 1, INT64_MAX);
  if (!given || *given <= max)
    return;
  const auto used = std::to_string(max);
  warn_about(name,
             "is " + text(name) + ", which is beyond the store's limit: " + used + " is used");
  set(name, {used, origin_of(name)});
}

void given_flags::warn_about(std::string_view name, const std::string& problem) {
  warn(origin_of(name) + ' ' + problem);
}

std::string given_flags::origin_of(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? "--" + std::string{name} : found->second.origin;
}

bool given_flags::is_from_file(std::string_view name) const {
  const auto found = values_.find(name);
  return found != values_.end() && found->second.is_from_file;
}

} // namespace kv::etcd_flags
