#pragma once

#include "base/feature_level.hpp"
#include "base/ids.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <utility>

namespace caucus {

/// Which feature level is in force: what is newer than `feature_level::oldest` is used only once
/// all members of the cluster speak it. Thread-safe.
class feature_gate {
public:
  /// What the catalog shows about the nodes that are away.
  struct catalog_evidence {
    uint16_t level = 0;            ///< All nodes have spoken it.
    std::set<node_id> never_run{}; ///< They have never run in this cluster.

    friend bool operator==(const catalog_evidence&, const catalog_evidence&) = default;
  };

  /// `speaks`: the highest level of this node. `remembered`: what `agreed` was when it last
  /// stopped.
  feature_gate(uint16_t speaks, uint16_t remembered) : speaks_{speaks}, agreed_{remembered} {}

  [[nodiscard]] uint16_t speaks() const noexcept { return speaks_; }
  [[nodiscard]] uint16_t level() const {
    return std::max(std::min(agreed(), speaks_), feature_level::oldest);
  }
  /// The last result of `decide` that is durable. It is below `level` until the members have met,
  /// and may be above it just after an option has lowered `speaks`.
  [[nodiscard]] uint16_t agreed() const {
    const std::lock_guard guard{mutex_};
    return agreed_;
  }
  void set_agreed(uint16_t level) {
    const std::lock_guard guard{mutex_};
    agreed_ = level;
  }

  /// A peer is connected, and speaks this level at most.
  void hear(node_id peer, uint16_t speaks) {
    const std::lock_guard guard{mutex_};
    heard_.insert_or_assign(peer, speaks);
  }
  void lose(node_id peer) {
    const std::lock_guard guard{mutex_};
    heard_.erase(peer);
  }
  /// @returns whether that is news.
  bool set_evidence(const catalog_evidence& x) {
    const std::lock_guard guard{mutex_};
    return std::exchange(evidence_, x) != x;
  }

  /// The level that should be in force. It rises only when all peers are connected that have ever
  /// run, because one may come back with an older release. It falls as soon as such a one connects.
  template <class Peers>
  [[nodiscard]] uint16_t decide(const Peers& peers) const {
    const std::lock_guard guard{mutex_};
    auto common = speaks_;
    bool has_all = true;
    for (const auto& [id, unused] : peers) {
      if (const auto heard = heard_.find(id); heard != heard_.end())
        common = std::min(common, heard->second);
      else if (!evidence_.never_run.contains(id))
        has_all = false;
    }
    return has_all ? common : std::min(common, std::max(agreed_, evidence_.level));
  }

private:
  mutable std::mutex mutex_;
  const uint16_t speaks_;
  uint16_t agreed_;
  catalog_evidence evidence_;
  std::map<node_id, uint16_t> heard_; ///< The levels of the connected peers.
};

} // namespace caucus
