#include "actors/links/pulse.hpp"

namespace caucus {

pulse::pulse(caf::actor_config& cfg, spelling::run_queue* home, node_context_ptr node)
  : on_worker{cfg, home},
    node_{std::move(node)},
    pace_{static_cast<uint32_t>(node_->options.election_ticks)} {}

pulse::behavior_type pulse::make_behavior() {
  arm_timer();
  return {
    [this](pulse_tick) {
      // Armed anew from now: after a pause there is one late tick, never a burst of them that would
      // start elections at once (C-04).
      const auto waited = clock().now() - armed_at_;
      arm_timer();
      pace_.note(2 * waited > 3 * std::chrono::milliseconds{node_->options.tick_ms});
      tick();
    },
  };
}

void pulse::arm_timer() {
  armed_at_ = clock().now();
  delayed_send(this, std::chrono::milliseconds{node_->options.tick_ms}, pulse_tick{});
}

void pulse::tick() {
  const std::chrono::nanoseconds now = armed_at_.time_since_epoch();
  node_->on_leaders.sum_up(now.count(), node_->board.size(), node_->unready, node_->log());
  // Its timeout is drawn from [n, 2n), and there should be time for one election more.
  const auto tries = static_cast<uint32_t>(3 * node_->options.election_ticks);
  node_->tail_bytes_kept.store(tail_bytes_kept_of(node_->ticks.awake()), std::memory_order_relaxed);
  std::vector<dispatch_ticks> due(node_->dispatchers.size());
  node_->ticks.for_each_due({pace_.groups(), tries},
                            [&](group_id group, const replica_actor& who, bool counts) {
                              due[node_->worker_of(group)].all.push_back({who, {counts}});
                            });
  for (size_t worker = 0; worker < due.size(); ++worker)
    if (!due[worker].all.empty())
      send(node_->dispatchers[worker].actor(), std::move(due[worker]));
  // Of a disk that is full, or has room again, all must hear at once, sleepers, too.
  if (const bool has_room = node_->room.is_there(); std::exchange(knew_room_, has_room) != has_room)
    node_->ticks.for_each([this](const replica_actor& who) { send(who, group_tick{false}); });
}

} // namespace caucus
