#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/cluster/rules/state_vote.hpp"

namespace caucus::cluster {

/// Records the traces of this node's replicas on disk, and compares them with those of the voters.
/// It tells a replica that differs, which then heals itself. Idle groups cost nothing, and no group
/// is woken (ADR 0058).
class replica_comparer final : public cluster_actor<comparer_actor> {
public:
  using cluster_actor::cluster_actor;

  // For an actor with one message, CAF 1.1 has another type here than in the handle.
  using behavior_type = comparer_actor::base::behavior_type;

  behavior_type make_behavior() override;
  const char* name() const override { return "replica_comparer"; }
  void on_exit() override;

private:
  /// A replica whose newest state no majority has confirmed yet.
  struct pending_replica {
    uint32_t unknown_rounds = 0;
    uint32_t disputed_rounds = 0;
  };
  struct comparison {
    trace_board::trace_ptr trace;
    trace_samples own;
    std::map<node_id, trace_samples> voters;
    size_t answers = 0; ///< Of voters, with or without samples.
  };

  void on_wake_up();
  void record_progress();
  /// Asks the voters about the next pending groups from this id on.
  void compare_page(uint64_t first_group);
  /// Nothing if the group can't be compared now.
  [[nodiscard]] std::optional<comparison> prepare(uint64_t group);
  void on_answer(node_id peer, result<trace_answer> answer);
  void judge(const comparison& x);
  /// A replica that heals needs a snapshot beyond its last entry.
  void append_empty_entry(const std::string& group);
  /// The option `compare-entries` stops a replica that differs, so it isn't healed here.
  [[nodiscard]] bool compares_in_log(const std::string& group) const;

  std::map<uint64_t, pending_replica> pending_; ///< By the group's id.
  std::map<uint64_t, comparison> page_;
  size_t answers_missing_ = 0;
  int64_t next_round_ns_ = 0;
};

} // namespace caucus::cluster
