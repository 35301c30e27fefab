#pragma once

#include "apps/kv/store/interval.hpp"

#include <map>

namespace kv {

/// A union of intervals, with lookup in logarithmic time.
class interval_set {
public:
  void add(interval keys) {
    if (keys.is_past(keys.first))
      return; // The interval is empty.
    auto next = ends_.upper_bound(keys.first);
    if (next != ends_.begin() && touches(std::prev(next)->second, keys.first)) {
      --next;
      keys.first = next->first;
    }
    while (next != ends_.end() && touches(keys.end, next->first)) {
      if (keys.end && (!next->second || *next->second > *keys.end))
        keys.end = std::move(next->second);
      next = ends_.erase(next);
    }
    ends_.emplace_hint(next, std::move(keys.first), std::move(keys.end));
  }

  [[nodiscard]] bool contains(const std::string& key) const {
    const auto next = ends_.upper_bound(key);
    if (next == ends_.begin())
      return false;
    const auto& end = std::prev(next)->second;
    return !end || key < *end;
  }

  [[nodiscard]] const std::map<std::string, std::optional<std::string>>& intervals() const {
    return ends_;
  }

private:
  static bool touches(const std::optional<std::string>& end, const std::string& key) {
    return !end || key <= *end;
  }

  /// Maps each interval's first key to its end. Intervals that overlap or touch are merged.
  std::map<std::string, std::optional<std::string>> ends_;
};

} // namespace kv
