#pragma once

#include "apps/kv/cluster_view.hpp"
#include "apps/kv/store_actor.hpp"

#include <caf/actor_system.hpp>
#include <caucus/messages.hpp>

#include <atomic>
#include <chrono>
#include <mutex>

namespace kv {

/// What this node's replica has told last of the group.
class cluster_news final : public cluster_view {
public:
  /// `cluster`: its id until the store has one of its own. `patience`: an election may take so
  /// long.
  cluster_news(uint64_t cluster, uint64_t node, std::chrono::milliseconds patience)
    : cluster_{cluster}, node_{node}, patience_{patience} {}

  [[nodiscard]] answer_origin origin() const override;
  [[nodiscard]] uint64_t leader() const override;
  [[nodiscard]] bool is_leaderless() const override;
  [[nodiscard]] uint64_t commit() const override;
  [[nodiscard]] std::vector<member> members() const override;
  [[nodiscard]] bool has_rules_2() const override { return has_rules_2_; }
  /// False if this node was removed or isn't added yet, and if its replica has failed.
  [[nodiscard]] bool is_member() const;

  void hear(const store_identity& x);
  void hear(const caucus::group_changed& x);
  void hear(const caucus::group_members& x);

private:
  using clock = std::chrono::steady_clock;

  std::atomic<uint64_t> cluster_;
  std::atomic<bool> has_rules_2_{false};
  const uint64_t node_;
  const std::chrono::milliseconds patience_;
  mutable std::mutex mutex_;
  caucus::group_changed now_;
  std::vector<member> members_;
  bool is_member_ = true;
  clock::time_point led_at_ = clock::now(); ///< When there was a leader last.
};

/// Keeps the news up to date until it is told to exit.
caucus::group_listener follow_group(caf::actor_system& system, const caucus::group_actor& group,
                                    std::shared_ptr<cluster_news> news);

} // namespace kv
