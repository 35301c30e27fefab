#pragma once

#include "actors/workflows/execution.hpp"

#include <unordered_map>

namespace caucus::workflows {

/// The coroutines that a leader has used last, so that it needn't replay their journals.
class execution_cache {
public:
  /// Removes and returns one. Null if it isn't there.
  std::unique_ptr<execution> take(uint64_t key) {
    const auto found = by_key_.extract(key);
    if (!found)
      return nullptr;
    auto taken = std::move(found.mapped()->second);
    by_age_.erase(found.mapped());
    bytes_ -= taken->memory_bytes();
    return taken;
  }

  /// Keeps the added one even if it exceeds `bytes_max`, because each replay would need that memory
  /// too.
  void add(uint64_t key, std::unique_ptr<execution> added, size_t bytes_max) {
    while (!by_age_.empty() && bytes_ + added->memory_bytes() > bytes_max)
      take(by_age_.front().first);
    bytes_ += added->memory_bytes();
    by_key_.emplace(key, by_age_.emplace(by_age_.end(), key, std::move(added)));
  }

private:
  using entries = std::list<std::pair<uint64_t, std::unique_ptr<execution>>>;

  entries by_age_;
  std::unordered_map<uint64_t, entries::iterator> by_key_;
  size_t bytes_ = 0;
};

} // namespace caucus::workflows
