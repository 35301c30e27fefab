// Another part of group_replica: how it gives leadership away before its node stops.

#include "actors/group/group_replica.hpp"

namespace caucus {

void group_replica::note_stop() {
  if (!reports_->led.has_begun())
    return;
  const auto group = how_.descriptor.group;
  const bool leads = soft_.role == raft::role::leader && !fault_;
  if (!is_retiring_ && (!leads || reports_->led.has_turn(group))) {
    is_retiring_ = true;
    step(raft::retire{});
  }
  if (const auto now = standing(); now != told_standing_) {
    told_standing_ = now;
    reports_->led.tell(group, now);
  }
}

led_groups::standing group_replica::standing() const {
  using enum led_groups::standing;
  if (soft_.role != raft::role::leader || fault_)
    return free;
  if (is_retiring_)
    return how_.core.is_giving_way() ? leaving : alone;
  if (told_standing_ == busy || !pending_.is_empty() || !queries_.is_empty()
      || how_.core.has_uncommitted())
    return busy;
  return how_.core.is_asleep() ? asleep : awake;
}

} // namespace caucus
