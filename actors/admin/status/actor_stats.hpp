#pragma once

#include "actors/admin/metrics/metrics_text.hpp"
#include "actors/messages/node_context.hpp"

namespace caucus {

/// `/v1/actor-stats`: this node's replicas of shards, and of groups that exchange messages.
std::string actor_stats_json(const node_context& node);

/// The same for `/metrics`, summed up by kind.
void tell_actor_stats(metrics_text& to, const node_context& node);

} // namespace caucus
