#pragma once

#include "apps/kv/cluster_view.hpp"
#include "apps/kv/store_actor.hpp"

#include <caf/actor_system.hpp>
#include <caucus/messages.hpp>

#include <atomic>
#include <chrono>
#include <mutex>

namespace kv {

/// Caches the latest status and members of the group, as reported by this node's replica.
class cluster_tracker final : public cluster_view {
public:
  /// `cluster` is the cluster id to report until the store has generated its own. The node counts
  /// as leaderless once it has known no leader for `election_grace`.
  cluster_tracker(uint64_t cluster, uint64_t node, std::chrono::milliseconds election_grace)
    : cluster_{cluster}, node_{node}, election_grace_{election_grace} {}

  [[nodiscard]] answer_origin origin() const override;
  [[nodiscard]] uint64_t leader() const override;
  [[nodiscard]] bool is_leaderless() const override;
  [[nodiscard]] uint64_t commit() const override;
  [[nodiscard]] std::vector<member> members() const override;
  [[nodiscard]] bool is_stopping() const override { return is_stopping_; }
  void note_stop() { is_stopping_ = true; }
  /// False if this node has been removed or hasn't been added yet, or if its replica has failed.
  [[nodiscard]] bool is_member() const;

  void set_cluster_id(uint64_t id) { cluster_ = id; }
  void update(const caucus::group_changed& status);
  /// Ignores an answer that a newer one has overtaken.
  void update(const caucus::group_members& membership);
  /// For answers that come from outside `follow_group`, and so in no particular order.
  void update_if_newer(const caucus::group_members& membership);

private:
  /// A term and a configuration's number. That number goes back only in a later term.
  using members_version = std::pair<uint64_t, uint64_t>;

  void take_members(const caucus::group_members& membership);

  using clock = std::chrono::steady_clock;

  std::atomic<uint64_t> cluster_;
  std::atomic<bool> is_stopping_{false};
  const uint64_t node_;
  const std::chrono::milliseconds election_grace_;
  mutable std::mutex mutex_;
  caucus::group_changed status_;
  std::vector<member> members_;
  members_version members_version_;
  bool is_member_ = true;
  clock::time_point leader_seen_at_ = clock::now(); ///< The last time at which a leader was known.
};

/// Spawns an actor that keeps the tracker up to date. The caller must send it an exit message.
caucus::group_listener follow_group(caf::actor_system& system, const caucus::group_actor& group,
                                    std::shared_ptr<cluster_tracker> tracker);

} // namespace kv
