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
  const cluster::catalog_copy* catalog = nullptr; ///< Null until the node's port opens.
  const cluster::health_board* health = nullptr;  ///< Likewise.

  /// The state of the node's certificate, if it has one, with the problems of all security files.
  [[nodiscard]] tls::certificate_state security_state() const {
    auto state = (peers.links ? peers.links->certificate_state() : std::nullopt)
                   .value_or(tls::certificate_state{});
    reports.security_files.append_to(state.files_problem);
    return state;
  }
};

} // namespace caucus
