#pragma once

#include <map>
#include <string>
#include <utility>

namespace caucus::tables {

/// Some ranges of a table that have only erased keys. A map that is used as a queue would otherwise
/// pass all its erased elements at each read, until a merge reaches the oldest run.
class empty_ranges {
public:
  /// The first key from `from` on that may have a value.
  [[nodiscard]] std::string skip(const std::string& from) const {
    const auto range = starts_.upper_bound(from);
    return range != starts_.end() && range->second <= from ? range->first : from;
  }
  /// Adds the keys [from, end).
  void add(std::string from, std::string end) {
    constexpr size_t ranges_max = 128;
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
    const auto start = std::exchange(range->second, std::string{key} + '\0');
    if (start < key)
      add(start, std::string{key});
  }

private:
  std::map<std::string, std::string, std::less<>> starts_; ///< By their ends. They don't overlap.
};

} // namespace caucus::tables
