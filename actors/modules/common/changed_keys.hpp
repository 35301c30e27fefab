#pragma once

#include "actors/records/record_store.hpp"

#include <algorithm>

namespace caucus {

/// Items of a map, as an outcome has them. No value: the item is erased.
template <class Key, class Value>
using changed_items = std::vector<std::pair<Key, std::optional<Value>>>;

/// Which items of a map in memory the current command has changed. Only a draft collects them.
template <class Key>
class changed_keys {
public:
  explicit changed_keys(const records::record_store& table) : is_on_{table.is_draft()} {}

  void add(const auto& key) {
    if (is_on_ && (keys_.empty() || keys_.back() != key))
      keys_.emplace_back(key);
  }
  [[nodiscard]] bool is_empty() const noexcept { return keys_.empty(); }
  void clear() noexcept { keys_.clear(); }

  /// `find` returns an optional with the item's value.
  template <class Find>
  auto take(const Find& find) {
    std::ranges::sort(keys_);
    keys_.erase(std::ranges::unique(keys_).begin(), keys_.end());
    changed_items<Key, typename std::invoke_result_t<Find, Key>::value_type> items;
    items.reserve(keys_.size());
    for (const auto& key : keys_)
      items.emplace_back(key, find(key));
    keys_.clear();
    return items;
  }
  auto take_from(const auto& map) {
    return take([&map](const Key& key) {
      const auto found = map.find(key);
      return found != map.end() ? std::optional{found->second} : std::nullopt;
    });
  }

private:
  bool is_on_;
  std::vector<Key> keys_;
};

template <class Key, class Value>
void copy_items(changed_items<Key, Value> items, auto& into) {
  for (auto& [key, value] : items)
    if (value)
      into.insert_or_assign(std::move(key), *std::move(value));
    else
      into.erase(key);
}

} // namespace caucus
