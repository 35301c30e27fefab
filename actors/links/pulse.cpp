#include "actors/links/pulse.hpp"

#include "actors/outcomes/crash_watch.hpp"

namespace caucus {

pulse::pulse(caf::actor_config& cfg, spelling::run_queue* home, node_context_ptr node,
             routing_context_ptr routing, report_context_ptr reports, storage_context_ptr storage)
  : on_worker{cfg, home},
    node_{std::move(node)},
    routing_{std::move(routing)},
    reports_{std::move(reports)},
    storage_{std::move(storage)},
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
  reports_->on_leaders.sum_up(now.count(), reports_->board.size(), reports_->unready, node_->log());
  // Its timeout is drawn from [n, 2n), and there should be time for one election more.
  const auto tries = static_cast<uint32_t>(3 * node_->options.election_ticks);
  routing_->tail_bytes_kept.store(tail_bytes_kept_of(routing_->ticks.awake()),
                                  std::memory_order_relaxed);
  std::vector<dispatch_ticks> due(routing_->dispatchers.size());
  routing_->ticks.for_each_due({pace_.groups(), tries},
                               [&](group_id group, const replica_actor& who, bool counts) {
                                 due[routing_->worker_of(group)].all.push_back({who, {counts}});
                               });
  for (size_t worker = 0; worker < due.size(); ++worker)
    if (!due[worker].all.empty())
      send(routing_->dispatchers[worker].actor(), std::move(due[worker]));
  // Of a disk that is full, or has room again, all must hear at once, sleepers, too. The same holds
  // for a crash, because a slow handler can outlast its shard's last tick.
  if (const bool has_room = storage_->room.takes_entries();
      std::exchange(knew_room_, has_room) != has_room || outcomes::is_crashing())
    routing_->ticks.for_each([this](const replica_actor& who) { send(who, group_tick{false}); });
}

} // namespace caucus
