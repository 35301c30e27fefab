#pragma once

#include <string>
#include <unordered_map>
#include <utility>

namespace caucus {

/// Keeps at least the `capacity` entries that were used last, and at most twice as many.
template <class Value>
class recent_map {
public:
  using entries = std::unordered_map<std::string, Value>;

  explicit recent_map(size_t capacity) : capacity_{capacity} {}

  /// Null if the key isn't there.
  Value* find(const std::string& key) {
    if (const auto found = newer_.find(key); found != newer_.end())
      return &found->second;
    return older_.contains(key) ? &find_or_add(key) : nullptr;
  }

  /// `evicted` gets the entries that have to go, for a caller who destroys them outside a lock.
  Value& find_or_add(const std::string& key, entries* evicted = nullptr) {
    if (const auto found = newer_.find(key); found != newer_.end())
      return found->second;
    auto known = older_.extract(key);
    if (newer_.size() >= capacity_) {
      if (evicted != nullptr)
        evicted->swap(older_);
      older_ = std::exchange(newer_, {});
    }
    newer_.insert(std::move(known));
    return newer_[key];
  }

  void clear() {
    newer_.clear();
    older_.clear();
  }

private:
  size_t capacity_;
  entries newer_;
  entries older_;
};

} // namespace caucus
