#pragma once

#include "actors/admin/metrics/metrics_writer.hpp"
#include "actors/messages/node_context.hpp"

namespace caucus {

/// Returns the body of `/v1/actor-stats`: statistics of this node's replicas of shards, and of
/// groups that exchange messages.
std::string actor_stats_json(const node_context& node);

/// Writes the same statistics for `/metrics`, summed by kind.
void write_actor_stats(metrics_writer& out, const node_context& node);

} // namespace caucus
