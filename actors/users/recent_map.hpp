#pragma once

#include <string>
#include <unordered_map>
#include <utility>

namespace caucus::users {

/// Keeps at least the `capacity` entries that were used last, and at most twice as many.
template <class Value>
class recent_map {
public:
  explicit recent_map(size_t capacity) : capacity_{capacity} {}

  /// Null if the key isn't there.
  Value* find(const std::string& key) {
    if (const auto found = newer_.find(key); found != newer_.end())
      return &found->second;
    auto known = older_.extract(key);
    return known ? &add(key, std::move(known.mapped())) : nullptr;
  }
  Value& add(const std::string& key, Value value) {
    if (newer_.size() >= capacity_)
      older_ = std::exchange(newer_, {});
    return newer_.insert_or_assign(key, std::move(value)).first->second;
  }
  void clear() {
    newer_.clear();
    older_.clear();
  }

private:
  size_t capacity_;
  std::unordered_map<std::string, Value> newer_;
  std::unordered_map<std::string, Value> older_;
};

} // namespace caucus::users
