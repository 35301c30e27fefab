#pragma once

#include "actors/cluster/common/cluster_actor.hpp"

namespace caucus::cluster {

/// Creates the shards of the kinds of named actors that this node offers, unless the cluster has
/// them. Tells the program's handles when they are there.
class kind_founder final : public cluster_actor<kind_founder_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "kind_founder"; }
  void on_exit() override { waiting_.clear(); }

private:
  struct wanted_kind {
    group_command command;
    int64_t since_ns = 0;
    bool is_sent = false;
    std::string obstacle{};
  };
  struct waiter {
    std::string kind;
    int64_t deadline_ns = 0;
    callback<uint64_t> done;
  };

  void create_missing();
  /// Warns if some of its shards are missing.
  [[nodiscard]] bool is_created(const std::string& kind) const;
  void note_obstacle(const std::string& kind, wanted_kind& x, const std::string& why);
  void create(const std::string& kind, wanted_kind& x);
  /// Whether nodes that should get shards may still be about to offer the kind.
  [[nodiscard]] bool expects_offers(const std::string& kind, const wanted_kind& x);
  /// Whether a recovered catalog may lack shards that nodes have on their disks.
  [[nodiscard]] bool may_lack_shards();
  void answer_waiting();
  [[nodiscard]] std::string why_missing(const std::string& kind) const;

  std::map<std::string, wanted_kind> wanted_;
  std::vector<waiter> waiting_;
  int64_t all_connected_since_ns_ = 0; ///< 0: some node isn't.
};

} // namespace caucus::cluster
