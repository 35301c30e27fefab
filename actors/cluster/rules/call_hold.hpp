#pragma once

#include "actors/cluster/records/records.hpp"
#include "base/rng.hpp"

namespace caucus::cluster {

/// Whether a group's state may be older than what it has already done to other services.
struct call_hold {
  bool is_held = false;     ///< It sends nothing until an operator releases it.
  uint64_t restoration = 0; ///< For `messaging::call_step`.

  /// `is_restored_cluster`: the cluster has begun with a backup, or with a survivor of another one.
  static call_hold of(const node_list& all, const group_record& group, bool is_restored_cluster) {
    // A catalog skips revisions when it is recovered, and when it goes on in a new cluster.
    const uint64_t first = is_restored_cluster ? 1 : 0;
    const auto of_cluster = all.skipped.empty() ? first : all.skipped.rbegin()->second;
    const auto restored_at = std::max({of_cluster, all.calls_held_at, group.history.recovered_at});
    const bool is_held = restored_at > all.calls_released_at;
    const bool is_created_after_release =
      is_placed(group.generation) && revision_of(group.generation) > all.calls_released_at;
    if (restored_at == 0 || (!is_held && is_created_after_release))
      return {};
    return {is_held, rng::mix(all.founding + restored_at) + (is_held ? 1 : 0)};
  }
};

} // namespace caucus::cluster
