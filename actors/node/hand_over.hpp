#pragma once

#include "actors/context/node_context.hpp"
#include "actors/reports/led_groups.hpp"
#include "actors/routing/routing_table.hpp"

#include <chrono>

namespace caucus {

/// What a node does first when it stops: the groups that it leads get other leaders, so that nobody
/// waits for an election. It serves as before meanwhile, and never takes leadership back while
/// another node can have it. Returns when nothing is left that another node could lead, after
/// `limit`, or after a time of its own: seconds for few groups, a quarter of a minute for
/// thousands.
void hand_over(const node_context& node, const routing_table& routes, led_groups& led,
               std::chrono::milliseconds limit = std::chrono::milliseconds::max());

} // namespace caucus
