#pragma once

#include "actors/admin/node_view.hpp"
#include "transport/metrics/metrics_writer.hpp"

namespace caucus {

/// Returns the body of `/v1/actor-stats`: statistics of this node's replicas of shards, and of
/// groups that exchange messages.
std::string actor_stats_json(const node_view& node);

/// Writes the same statistics for `/metrics`, summed by kind.
void write_actor_stats(metrics_writer& out, const node_view& node);

} // namespace caucus
