#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace kv {

/// The half-open range of keys [`first`, `end`), in byte order.
struct interval {
  std::string first;
  std::optional<std::string> end; ///< Without a value, the range has no upper bound.

  [[nodiscard]] bool is_past(std::string_view key) const { return end && key >= *end; }
  [[nodiscard]] bool contains(std::string_view key) const { return key >= first && !is_past(key); }
};

/// Converts a key and a range end of etcd's API. An empty range end selects only the key, and a
/// single zero byte selects all keys from `key` on.
inline interval interval_of(std::string key, std::string_view range_end) {
  constexpr std::string_view zero{"\0", 1};
  if (range_end == zero)
    return {std::move(key), std::nullopt};
  auto end = range_end.empty() ? key + '\0' : std::string{range_end};
  return {std::move(key), std::move(end)};
}

} // namespace kv
