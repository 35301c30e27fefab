#pragma once

#include "apps/kv/store/interval.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace kv {

/// Finds the watches whose range contains a key. Each watch is indexed by the prefix that all keys
/// of its range share, so adding, removing and finding stay cheap with many watches.
template <class Watch>
class watch_table {
public:
  [[nodiscard]] bool empty() const noexcept { return by_prefix_.empty(); }

  /// `keys` must stay at its address until the watch is removed.
  void add(const interval& keys, Watch* watcher) {
    const auto prefix = prefix_of(keys);
    by_prefix_[std::string{prefix}].emplace(watcher, &keys);
    ++lengths_[prefix.size()];
  }

  void remove(const interval& keys, Watch* watcher) {
    const auto prefix = prefix_of(keys);
    const auto found = by_prefix_.find(prefix);
    if (found == by_prefix_.end() || found->second.erase(watcher) == 0)
      return;
    if (found->second.empty())
      by_prefix_.erase(found);
    if (--lengths_[prefix.size()] == 0)
      lengths_.erase(prefix.size());
  }

  template <class Visitor>
  void for_each(std::string_view key, const Visitor& visitor) const {
    for (auto length = lengths_.begin(); length != lengths_.end() && length->first <= key.size();
         ++length)
      if (const auto found = by_prefix_.find(key.substr(0, length->first));
          found != by_prefix_.end())
        for (const auto& [watcher, keys] : found->second)
          if (keys->contains(key))
            visitor(*watcher);
  }

  /// Removes all watches and returns them.
  std::vector<Watch*> clear() {
    std::vector<Watch*> removed;
    for (const auto& bucket : by_prefix_)
      for (const auto& entry : bucket.second)
        removed.push_back(entry.first);
    by_prefix_.clear();
    lengths_.clear();
    return removed;
  }

private:
  static std::string_view prefix_of(const interval& keys) {
    if (!keys.end)
      return {};
    const auto [first, end] =
      std::mismatch(keys.first.begin(), keys.first.end(), keys.end->begin(), keys.end->end());
    // All keys from "ab…" up to "ac" begin with "ab".
    const bool is_next_byte =
      first != keys.first.end() && keys.end->end() - end == 1
      && static_cast<unsigned char>(*first) + 1 == static_cast<unsigned char>(*end);
    return {keys.first.begin(), is_next_byte ? first + 1 : first};
  }

  std::map<std::string, std::map<Watch*, const interval*>, std::less<>> by_prefix_;
  std::map<size_t, size_t> lengths_; ///< The number of watches for each prefix length.
};

} // namespace kv
