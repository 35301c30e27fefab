#pragma once

#include "actors/records/memory_pool.hpp"
#include "actors/workflows/execution.hpp"

#include <unordered_map>

namespace caucus::workflows {

/// The functions that a leader has run last, so that it needn't replay their journals.
class execution_cache {
public:
  /// Without a pool there is no limit.
  execution_cache(std::shared_ptr<records::memory_pool> pool, records::memory_pool::waker wake)
    : share_{std::move(pool), replay_cost} {
    share_.set_waker(std::move(wake));
  }

  /// Removes and returns one. Null if it isn't there.
  std::unique_ptr<execution> take(uint64_t key) {
    const auto found = by_key_.extract(key);
    if (!found)
      return nullptr;
    share_.set_bytes(bytes_ -= found.mapped()->bytes);
    auto taken = std::move(found.mapped()->run);
    by_age_.erase(found.mapped());
    return taken;
  }

  /// Always keeps the added one, because each replay would need that memory too.
  void add(uint64_t key, std::unique_ptr<execution> added) {
    const auto bytes = added->shrink();
    while (!by_age_.empty() && stack::are_scarce())
      take(by_age_.front().key);
    by_key_.emplace(key, by_age_.insert(by_age_.end(), {key, bytes, std::move(added)}));
    share_.set_bytes(bytes_ += bytes);
    release_memory(1);
  }

  /// Drops the older half if the pool has asked for memory, but keeps at least `kept` functions.
  void release_memory(size_t kept = 0) {
    if (!share_.should_release())
      return;
    for (const auto half = bytes_ / 2; bytes_ > half && by_age_.size() > kept;)
      take(by_age_.front().key);
    share_.on_released(bytes_);
  }

private:
  /// Compared with writing a table's changes to the database.
  static constexpr uint64_t replay_cost = 4;

  struct entry {
    uint64_t key = 0;
    size_t bytes = 0;
    std::unique_ptr<execution> run;
  };

  records::memory_pool::share share_;
  std::list<entry> by_age_;
  std::unordered_map<uint64_t, std::list<entry>::iterator> by_key_;
  size_t bytes_ = 0;
};

} // namespace caucus::workflows
