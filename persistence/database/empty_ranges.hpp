#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace caucus::persistence {

/// Some ranges of a table that have only erased keys. A map that is used as a queue would otherwise
/// pass all its erased elements at each read, until they are compacted.
class empty_ranges {
public:
  static constexpr uint64_t erased_keys_worth_noting = 8;

  /// The end of the range that has this key, or null. Valid until the next change.
  [[nodiscard]] const std::string* find_end(std::string_view key) const {
    const auto range = starts_.upper_bound(key);
    return range != starts_.end() && range->second <= key ? &range->first : nullptr;
  }
  /// Adds the keys [from, end).
  void add(std::string from, std::string end) {
    for (auto next = starts_.lower_bound(from); next != starts_.end() && next->second <= end;
         next = starts_.erase(next)) {
      from = std::min(from, next->second);
      end = std::max(end, next->first);
    }
    if (starts_.size() >= ranges_max)
      starts_.clear();
    starts_.emplace(std::move(end), std::move(from));
  }
  /// The key gets a value.
  void remove(std::string_view key) {
    const auto range = starts_.upper_bound(key);
    if (range == starts_.end() || key < range->second)
      return;
    auto start = std::exchange(range->second, std::string{key} + '\0');
    if (range->second == range->first)
      starts_.erase(range);
    // Writes alone never fill the map, so they don't push out the ranges that scans have found.
    if (start < key && starts_.size() < ranges_max / 2)
      starts_.emplace(key, std::move(start));
  }

private:
  static constexpr size_t ranges_max = 128;

  std::map<std::string, std::string, std::less<>> starts_; ///< By their ends. They don't overlap.
};

} // namespace caucus::persistence
