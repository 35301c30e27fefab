#pragma once

#include "actors/cluster/common/interfaces.hpp"
#include "actors/cluster/common/per_worker.hpp"
#include "actors/cluster/common/replica_host.hpp"
#include "actors/cluster/health/health_board.hpp"
#include "actors/cluster/records/catalog_copy.hpp"
#include "actors/cluster/rules/issuer_rules.hpp"
#include "actors/cluster/rules/replica_rules.hpp"
#include "actors/peers/disowning.hpp"
#include "actors/peers/founding_origin.hpp"
#include "actors/peers/peer_context.hpp"
#include "actors/reports/report_context.hpp"
#include "actors/routing/routing_context.hpp"
#include "actors/storage/storage_context.hpp"
#include "persistence/disk/file.hpp"
#include "persistence/disk/origin_file.hpp"

namespace caucus::cluster {

/// Whether the node is this one, or connected to it.
inline bool is_alive(const peer_context& peers, uint64_t id) {
  return node_id{id} == peers.node->options.id || peers.registry->is_connected(node_id{id});
}

inline node_set alive_nodes(const peer_context& peers, const node_list& all) {
  node_set found;
  for (const auto& known : all.nodes)
    if (is_alive(peers, known.first))
      found.insert(known.first);
  return found;
}

/// What the cluster's actors on one node share. The handles are set before any of them is used.
struct cluster_context {
  node_context& node;
  peer_context& peers;
  const routing_context& routing;
  report_context& reports;
  storage_context& storage;
  replica_host& host;
  std::function<bool()> is_ready; ///< As `/readyz` says.
  persistence::directory& directory;
  boot_count boot{};
  std::shared_ptr<upgrades::program_registry> programs{};
  std::shared_ptr<catalog_copy> copy = std::make_shared<catalog_copy>();
  std::shared_ptr<health_board> verdicts = std::make_shared<health_board>();
  std::string former_issuer{}; ///< See `issuer_facts`.

  rpc_actor rpc{};
  per_worker<router_actor> routers{};
  catalog_replica_actor catalog{};
  discovery_actor discovery{};
  catalog_client_actor client{};
  reporter_actor reporter{};
  replica_manager_actor replicas{};
  founder_actor founder{};
  controller_actor controller{};
  recovery_actor recovery{};
  kind_founder_actor kinds{};
  per_worker<relay_actor> relays{};
  call_runner_actor calls{};
  balancer_actor balance{};
  upgrade_actor upgrade{};
  health_actor health{};
  stop_actor stops{};
  comparer_actor comparer{};

  [[nodiscard]] uint64_t self() const { return node.options.id.value(); }
  [[nodiscard]] own_directory own() const { return {*peers.past, storage.wal, node.supervisor}; }
  [[nodiscard]] int64_t timeouts_ns(int64_t count) const {
    return count * node.election_timeout_ns();
  }
  [[nodiscard]] bool leads_catalog() const {
    const auto gauge = reports.catalog_gauge();
    return copy->status()->is_fresh() && gauge && gauge->role == raft::role::leader
           && !gauge->has_failed;
  }
  /// Whether a command for the catalog has a chance now.
  [[nodiscard]] bool can_reach_catalog() const {
    return copy->status()->is_fresh() && reaches_catalog_leader();
  }
  /// For the commands that bring a node in. They may come before older rules have been raised.
  [[nodiscard]] bool can_enter_catalog() const {
    const auto status = copy->status();
    return (status->is_fresh() || status->has_older_rules) && reaches_catalog_leader();
  }
  [[nodiscard]] bool reaches_catalog_leader() const {
    const auto gauge = reports.catalog_gauge();
    return gauge && is_alive(peers, gauge->leader);
  }
  [[nodiscard]] node_facts facts() const {
    const auto status = copy->status();
    return {.self = self(),
            .storage = peers.past->own().value(),
            .catalog_mark = status->mark,
            .first_read = status->first_read,
            .is_first_storage = peers.past->is_first()};
  }
  [[nodiscard]] issuer_facts own_issuer() const {
    return {.self = self(),
            .level = peers.gate->level(),
            .configured = {node.options.oidc_issuer, node.options.oidc_user_claim},
            .former_issuer = former_issuer,
            .is_restored = has_begun_with_data(peers.registry->founding())};
  }
  /// Whether the data directory is a copy, and the catalog has yet to hold outside calls for that.
  [[nodiscard]] bool has_copied_directory() const {
    return storage.origin && storage.origin->is_copy();
  }
  /// Whether the catalog can record that a copied directory holds the cluster's outside calls.
  [[nodiscard]] bool can_hold_calls_in_catalog() const {
    return peers.gate->level() >= feature_level::release_0_4;
  }
  /// Whether the catalog takes this node's `replica_reports`.
  [[nodiscard]] bool has_announced_storage() const {
    const auto all = copy->all();
    const auto* own = all->find(self());
    return own != nullptr && own->storage.id == peers.past->own().value();
  }
};

} // namespace caucus::cluster
