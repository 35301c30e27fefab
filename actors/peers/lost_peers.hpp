#pragma once

#include "base/ids.hpp"

#include <mutex>
#include <set>

namespace caucus {

/// Whose links are down. `peer_link` notes it here before it tells the replicas there are, so that
/// one that begins, begins to lead or falls asleep meanwhile finds it here or is told. Thread-safe.
class lost_peers {
public:
  /// @returns whether that is news.
  bool add(node_id peer) {
    const std::lock_guard guard{mutex_};
    return peers_.insert(peer).second;
  }

  /// @returns whether that is news.
  bool remove(node_id peer) {
    const std::lock_guard guard{mutex_};
    return peers_.erase(peer) > 0;
  }

  [[nodiscard]] bool contains(node_id peer) const {
    const std::lock_guard guard{mutex_};
    return peers_.contains(peer);
  }

  [[nodiscard]] std::set<node_id> all() const {
    const std::lock_guard guard{mutex_};
    return peers_;
  }

private:
  mutable std::mutex mutex_;
  std::set<node_id> peers_;
};

} // namespace caucus
