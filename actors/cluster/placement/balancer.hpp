#pragma once

#include "actors/cluster/common/cluster_actor.hpp"

#include <deque>

namespace caucus::cluster {

/// On the node that leads the catalog, evens out replicas and leaders at a limited rate. It records
/// moves, which the `placement_controller` carries out, and asks leaders to hand over. On any node
/// it tells that node's load, and shows the plan to operators.
class balancer final : public cluster_actor<balancer_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "balancer"; }

private:
  using load_map = std::map<uint64_t, node_load>;
  struct queued_step {
    planned_step step;
    catalog_copy::group_ptr group; ///< The record that the plan has seen.
  };
  /// The steps of one sort that are still to be taken.
  struct step_queue {
    std::deque<queued_step> steps;
    uint64_t allowance = 0; ///< Thousandths of a step.
    uint64_t under_way = 0; ///< Requests without an answer.

    [[nodiscard]] bool is_idle() const { return steps.empty() && under_way == 0; }
  };

  void on_tick();
  /// Drops the plans and waits if a node has come, gone or changed.
  void watch_nodes(const node_list& all);
  /// Asks all nodes that are connected.
  void survey(bool wants_groups, const std::function<void(const load_map&)>& then);
  void on_counts(const load_map& loads);
  /// Fills the queues that are idle.
  void make_plans(const load_map& loads);
  void take_steps(step_queue& queue, uint64_t per_second, uint64_t room,
                  void (balancer::*take)(const queued_step&));
  void move_replica(const queued_step& x);
  void move_leader(const queued_step& x);
  [[nodiscard]] node_load own_load(bool wants_groups) const;
  [[nodiscard]] balance_report report(const load_map& loads) const;
  /// Why nothing is balanced; empty if it is.
  [[nodiscard]] std::string obstacle(const load_map& loads) const;

  step_queue replicas_;
  step_queue leaders_;
  uint64_t nodes_digest_ = 0;
  uint64_t balanced_digest_ = 0; ///< Of the last survey that needed no step.
  int64_t next_survey_ns_ = 0;
  bool is_surveying_ = false;
};

} // namespace caucus::cluster
