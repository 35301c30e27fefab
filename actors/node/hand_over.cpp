#include "actors/node/hand_over.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace caucus {

namespace {

/// More elections at once than the new leaders' disks and threads keep up with make all of them
/// slow, and each group's commands wait for its own.
constexpr size_t groups_at_a_time = 128;

constexpr std::chrono::milliseconds time_for_few{3000};
constexpr std::chrono::microseconds time_per_group{1200};
constexpr std::chrono::milliseconds time_max{15'000};

} // namespace

void hand_over(const node_context& node, const routing_table& routes, led_groups& led,
               std::chrono::milliseconds limit) {
  size_t replicas = 0;
  routes.for_each([&](const replica_actor&) { ++replicas; });
  if (!led.begin(replicas))
    return;
  routes.broadcast_news();
  const auto is_done = [&] {
    for (const auto group : led.give_turns(groups_at_a_time))
      if (const auto replica = routes.find(group))
        caf::anon_send(replica, group_node_news{});
    return led.is_done();
  };
  const auto enough = std::chrono::duration_cast<std::chrono::milliseconds>(
    time_for_few + static_cast<int64_t>(replicas) * time_per_group);
  node.environment->wait_until(is_done, std::min({limit, enough, time_max}));
  if (const auto left = led.size(); left > 0)
    node.log().info("event=still_leads groups=" + std::to_string(left)
                    + " reason=\"no other node could take over\"");
}

} // namespace caucus
