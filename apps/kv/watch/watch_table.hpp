#pragma once

#include "apps/kv/store/interval.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace kv {

/// Who watches what. Watches are filed under the prefix that all their keys share. So adding one,
/// removing one and finding those of a key cost little, however many others there are.
template <class Watch>
class watch_table {
public:
  [[nodiscard]] bool empty() const noexcept { return by_prefix_.empty(); }

  /// `keys` has to stay where it is until the watch is removed.
  void add(const interval& keys, Watch* who) {
    const auto prefix = prefix_of(keys);
    by_prefix_[std::string{prefix}].emplace(who, &keys);
    ++lengths_[prefix.size()];
  }

  void remove(const interval& keys, Watch* who) {
    const auto prefix = prefix_of(keys);
    const auto found = by_prefix_.find(prefix);
    if (found == by_prefix_.end() || found->second.erase(who) == 0)
      return;
    if (found->second.empty())
      by_prefix_.erase(found);
    if (--lengths_[prefix.size()] == 0)
      lengths_.erase(prefix.size());
  }

  template <class Use>
  void for_each(std::string_view key, const Use& use) const {
    for (auto length = lengths_.begin(); length != lengths_.end() && length->first <= key.size();
         ++length)
      if (const auto found = by_prefix_.find(key.substr(0, length->first));
          found != by_prefix_.end())
        for (const auto& [who, keys] : found->second)
          if (keys->contains(key))
            use(*who);
  }

  /// Takes all out.
  std::vector<Watch*> clear() {
    std::vector<Watch*> all;
    for (const auto& filed : by_prefix_)
      for (const auto& x : filed.second)
        all.push_back(x.first);
    by_prefix_.clear();
    lengths_.clear();
    return all;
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
  std::map<size_t, size_t> lengths_; ///< How many watches have a prefix of each length.
};

} // namespace kv
