#pragma once

#include "base/ids.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>

namespace caucus {

/// Which members have this cluster's founders, but another catalog (ADR 0027). Two majorities of
/// founders share a node, which has lost its disk in between. If it comes with a new directory and
/// another catalog, it proves that its catalog is the second. The founders that share that catalog
/// may never have met this cluster, so only this node can tell them. Thread-safe.
class second_cluster {
public:
  /// What a member's hello has shown.
  struct member_facts {
    uint64_t catalog = 0;        ///< Its mark if that isn't this node's, or else 0.
    bool is_unmet = false;       ///< This node has never been connected to it.
    bool has_begun_anew = false; ///< It has another directory, and knows of no earlier one.
  };

  void note(node_id member, member_facts seen) {
    const std::lock_guard guard{mutex_};
    members_.insert_or_assign(member, seen);
    if (seen.catalog != 0 && seen.has_begun_anew)
      second_catalog_ = seen.catalog;
    is_undecided_ = std::ranges::any_of(members_, [this](const auto& x) {
      return x.second.is_unmet && x.second.catalog != 0 && x.second.catalog != second_catalog_;
    });
  }

  /// Whether the member is proven to belong to the second cluster.
  [[nodiscard]] bool includes(node_id member) const {
    const std::lock_guard guard{mutex_};
    const auto found = members_.find(member);
    return second_catalog_ != 0 && found != members_.end()
           && found->second.catalog == second_catalog_;
  }
  /// Whether founders run another cluster, and nothing has shown yet which of the two is older.
  [[nodiscard]] bool is_undecided() const noexcept { return is_undecided_; }

private:
  mutable std::mutex mutex_;
  std::map<node_id, member_facts> members_;
  uint64_t second_catalog_ = 0;
  std::atomic<bool> is_undecided_{false};
};

inline constexpr const char* two_clusters_error =
  "other founders run a cluster of their own, and a member that could show which of the two is "
  "older is away: start all members, or stop the nodes of the cluster that isn't to go on";

} // namespace caucus
