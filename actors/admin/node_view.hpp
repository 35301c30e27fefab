#pragma once

#include "actors/peers/peer_context.hpp"
#include "actors/reports/report_context.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/storage/storage_room.hpp"

namespace caucus {

namespace cluster {
class catalog_copy;
class health_board;
} // namespace cluster

/// All that the node's pages may read.
struct node_view {
  const node_context& context;
  const peer_context& peers;
  const routing_context& routing;
  const report_context& reports;
  const storage_room& room;
  const node_options& options = context.options;
  const cluster::catalog_copy* catalog = nullptr; ///< Null below feature level 3.
  const cluster::health_board* health = nullptr;  ///< Likewise.
};

} // namespace caucus
