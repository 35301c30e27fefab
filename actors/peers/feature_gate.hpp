#pragma once

#include "base/feature_level.hpp"
#include "base/ids.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <utility>

namespace caucus {

/// Which feature level is in force: what is newer than the first release is used only once all
/// members of the cluster speak it. Thread-safe.
class feature_gate {
public:
  /// `speaks`: the highest level of this node. `remembered`: the level in force when it last
  /// stopped.
  feature_gate(uint16_t speaks, uint16_t remembered)
    : speaks_{speaks}, level_{std::min(speaks, remembered)} {}

  [[nodiscard]] uint16_t speaks() const noexcept { return speaks_; }
  [[nodiscard]] uint16_t level() const {
    const std::lock_guard guard{mutex_};
    return level_;
  }
  [[nodiscard]] bool heals() const { return level() >= feature_level::healing; }
  /// Whether nodes ask each other about their replicas. That goes on below the level once the
  /// catalog has a format that older releases can't read, because such a node must not count.
  [[nodiscard]] bool asks_for_health() const {
    const std::lock_guard guard{mutex_};
    return std::max(level_, assumed_) >= feature_level::health;
  }

  /// A peer is connected, and speaks this level at most.
  void hear(node_id peer, uint16_t speaks) {
    const std::lock_guard guard{mutex_};
    heard_.insert_or_assign(peer, speaks);
  }
  /// 0: the peer isn't connected.
  [[nodiscard]] uint16_t spoken_by(node_id peer) const {
    const std::lock_guard guard{mutex_};
    const auto heard = heard_.find(peer);
    return heard == heard_.end() ? uint16_t{0} : heard->second;
  }
  void lose(node_id peer) {
    const std::lock_guard guard{mutex_};
    heard_.erase(peer);
  }

  /// The level that should be in force. It rises only when all peers are connected, because an
  /// absent peer may come back with an older release. It falls as soon as an older peer connects.
  template <class Peers>
  [[nodiscard]] uint16_t decide(const Peers& peers) const {
    const std::lock_guard guard{mutex_};
    auto common = speaks_;
    bool has_all = true;
    for (const auto& [id, unused] : peers) {
      const auto heard = heard_.find(id);
      if (heard == heard_.end())
        has_all = false;
      else
        common = std::min(common, heard->second);
    }
    return has_all ? common : std::min(common, std::max({level_, assumed_, used_by_peer_}));
  }
  /// The catalog shows that all nodes have spoken this level, also those that are away now.
  /// @returns whether that is news.
  bool assume(uint16_t level) {
    const std::lock_guard guard{mutex_};
    return std::exchange(assumed_, level) != level;
  }
  /// A peer has used a feature of this level, so all nodes have spoken it.
  /// @returns whether that is news.
  bool note_use(uint16_t level) {
    const std::lock_guard guard{mutex_};
    return std::exchange(used_by_peer_, std::max(used_by_peer_, level)) < level;
  }
  void set(uint16_t level) {
    const std::lock_guard guard{mutex_};
    used_by_peer_ = level < used_by_peer_ ? uint16_t{0} : used_by_peer_;
    level_ = level;
  }

private:
  mutable std::mutex mutex_;
  const uint16_t speaks_;
  uint16_t level_;
  uint16_t assumed_ = 0;
  uint16_t used_by_peer_ = 0;
  std::map<node_id, uint16_t> heard_; ///< The levels of the connected peers.
};

} // namespace caucus
