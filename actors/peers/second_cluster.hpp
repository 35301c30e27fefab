#pragma once

#include "base/ids.hpp"

#include <map>
#include <mutex>

namespace caucus {

/// Which members have founded a second cluster beside this node's. A member that comes with another
/// data directory and another catalog proves that its catalog is the second. The founders that
/// share it may never have met this cluster, so only this node can tell them. Thread-safe.
class second_cluster {
public:
  /// `catalog`: the member's mark if that isn't this node's, or else 0.
  void note(node_id member, uint64_t catalog, bool has_other_directory) {
    const std::lock_guard guard{mutex_};
    catalogs_.insert_or_assign(member, catalog);
    if (catalog != 0 && has_other_directory)
      catalog_ = catalog;
  }

  [[nodiscard]] bool includes(node_id member) const {
    const std::lock_guard guard{mutex_};
    const auto found = catalogs_.find(member);
    return catalog_ != 0 && found != catalogs_.end() && found->second == catalog_;
  }

private:
  mutable std::mutex mutex_;
  std::map<node_id, uint64_t> catalogs_;
  uint64_t catalog_ = 0;
};

} // namespace caucus
