#pragma once

#include "base/ids.hpp"

#include <atomic>
#include <map>
#include <mutex>

namespace caucus {

/// The facts about this node's catalog that its hellos contain. Thread-safe.
class catalog_facts {
public:
  struct storage {
    directory_id id{};
    uint64_t version = 0;
  };
  using storage_map = std::map<node_id, storage>;

  /// The catalog's random mark, which tells this cluster from others. 0: there is no catalog.
  [[nodiscard]] uint64_t mark() const noexcept { return mark_; }
  void set_mark(uint64_t mark) noexcept { mark_ = mark; }

  [[nodiscard]] storage storage_of(node_id node) const {
    const std::lock_guard guard{mutex_};
    const auto found = storages_.find(node);
    return found == storages_.end() ? storage{} : found->second;
  }
  void set_storages(storage_map all) {
    const std::lock_guard guard{mutex_};
    storages_ = std::move(all);
  }

private:
  std::atomic<uint64_t> mark_{0};
  mutable std::mutex mutex_;
  storage_map storages_;
};

} // namespace caucus
