#pragma once

#include "actors/context/node_context.hpp"
#include "actors/peers/feature_gate.hpp"
#include "actors/peers/foreign_nodes.hpp"
#include "actors/peers/known_peers.hpp"
#include "actors/peers/lost_peers.hpp"
#include "actors/peers/own_past.hpp"
#include "actors/peers/peer_registry.hpp"
#include "actors/peers/second_cluster.hpp"

namespace caucus {

/// The node's connections to its peers, and what it knows about them.
struct peer_context {
  explicit peer_context(std::shared_ptr<const node_context> of) : node{std::move(of)} {}

  const std::shared_ptr<const node_context> node;
  std::unique_ptr<transport::transport> links;
  transport_actor sender; ///< Batches the groups' messages for `links`.
  std::unique_ptr<peer_registry> registry;
  std::unique_ptr<own_past> past;
  std::unique_ptr<feature_gate> gate;
  lost_peers lost;
  known_peers known;
  foreign_nodes foreign;
  second_cluster other_cluster;
  /// When this node failed and closed its connections, by `lasting_ns`. `known` still shows the
  /// connections of that moment. 0: it hasn't failed.
  std::atomic<int64_t> hung_up_ns{0};

  /// Whether this is a peer that the node has never met, and can't reach.
  [[nodiscard]] bool is_unmet(node_id id) const {
    return id != node->options.id && !registry->directory_of(id) && !past->reached().contains(id);
  }
  /// Whether this cluster may be the second of two. Then it serves no command and no query.
  [[nodiscard]] bool may_be_second() const {
    return other_cluster.is_undecided() && registry->misses_known_member();
  }
  /// Where the others reach this node.
  [[nodiscard]] endpoint own_address() const {
    auto address = node->options.members.at(node->options.id);
    if (address.port == 0)
      address.port = links->local_endpoint().port;
    return address;
  }
  /// When a peer last connected or disconnected, since 1970. 0: not since this node started.
  [[nodiscard]] int64_t since_ms(const known_peers::peer& x) const {
    const auto age_ns = node->lasting_ns() - x.since_ns;
    return x.was_connected ? (node->environment->wall_clock_ns() - age_ns) / 1'000'000 : 0;
  }
};

using peer_context_ptr = std::shared_ptr<peer_context>;

} // namespace caucus
