#pragma once

#include "actors/context/node_context.hpp"
#include "actors/links/election_pace.hpp"
#include "actors/reports/report_context.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/storage/storage_context.hpp"
#include "actors/workers/on_worker.hpp"

namespace caucus {

/// The node's one timer: it ticks all groups that are awake.
class pulse final : public on_worker<pulse_actor::base> {
public:
  pulse(caf::actor_config& cfg, spelling::run_queue* home, node_context_ptr node,
        routing_context_ptr routing, report_context_ptr reports, storage_context_ptr storage);

  behavior_type make_behavior() override;
  const char* name() const override { return "pulse"; }

private:
  void arm_timer();
  void tick();

  node_context_ptr node_;
  routing_context_ptr routing_;
  report_context_ptr reports_;
  storage_context_ptr storage_;
  bool knew_room_ = true; ///< On the disk, at the last tick.
  election_pace pace_;
  caf::actor_clock::time_point armed_at_;
};

} // namespace caucus
