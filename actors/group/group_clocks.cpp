// Another part of group_replica: what time it is, and whether that can be right.

#include "actors/group/group_replica.hpp"

#include <cstdlib>

namespace caucus {

void group_replica::read_clocks() {
  is_time_read_ = true;
  if (is_run_by_dispatcher_)
    return;
  const auto read = node_->read_clocks(clock().now());
  now_ = read.now;
  waited_ns_ = read.waited_ns;
}

/// Others' clocks show in the stamps of their entries, from which the log's time goes on here.
void group_replica::compare_clocks() {
  constexpr int64_t second_ns = 1'000'000'000;
  const auto& time = how_.core.time();
  const auto behind_s =
    time.is_known() ? time.at(now_) / second_ns - now_.wall_ns / second_ns : int64_t{};
  if (reports_->clock.is_news(behind_s, now_.mono_ns))
    node_->log().warning("group=" + how_.descriptor.name + " event=clock_differs "
                         + (behind_s > 0 ? "behind_s=" : "ahead_s=")
                         + std::to_string(std::abs(behind_s))
                         + " action=\"compare the clocks of all nodes and set the wrong ones\"");
}

} // namespace caucus
