#pragma once

#include "actors/messages/actor_board.hpp"
#include "actors/messages/admission.hpp"
#include "actors/messages/catalog_facts.hpp"
#include "actors/messages/clock_check.hpp"
#include "actors/messages/feature_gate.hpp"
#include "actors/messages/group_board.hpp"
#include "actors/messages/known_peers.hpp"
#include "actors/messages/leader_lines.hpp"
#include "actors/messages/led_groups.hpp"
#include "actors/messages/leveled_log.hpp"
#include "actors/messages/lost_peers.hpp"
#include "actors/messages/member_news.hpp"
#include "actors/messages/node_metrics.hpp"
#include "actors/messages/own_past.hpp"
#include "actors/messages/peer_counts.hpp"
#include "actors/messages/peer_registry.hpp"
#include "actors/messages/replica_table.hpp"
#include "actors/messages/routing_table.hpp"
#include "actors/messages/shared_configurations.hpp"
#include "actors/messages/snapshot_transfers.hpp"
#include "actors/messages/storage_interfaces.hpp"
#include "actors/messages/storage_room.hpp"
#include "actors/messages/tail_share.hpp"
#include "actors/messages/tick_roster.hpp"
#include "actors/messages/unready_groups.hpp"
#include "base/generation.hpp"
#include "caucus/node_environment.hpp"

#include <atomic>
#include <caf/actor_clock.hpp>

namespace caucus {

class snapshot_store;
namespace cluster {
class catalog_copy;
class health_board;
} // namespace cluster

/// In place of a group's id, which is odd: the message is a part of a call between two nodes.
inline constexpr group_id calls_group{2};

/// One moment by all the clocks that a replica uses.
struct clock_reading {
  instant now;
  /// For those who wait: after a suspension they have as much patience as before.
  int64_t waited_ns = 0;
};

/// What the actors of one node share. Set up before any of them runs; immutable or thread-safe
/// after.
struct node_context {
  node_options options;
  std::shared_ptr<node_environment> environment;
  std::shared_ptr<leveled_log> lines; ///< Those of the node, on their way to the logger.
  std::unique_ptr<event_log> events;
  std::unique_ptr<transport::transport> links;
  std::unique_ptr<peer_registry> peers;
  std::unique_ptr<own_past> past;
  std::unique_ptr<feature_gate> gate;
  lost_peers lost;
  known_peers cluster;
  /// When this node failed and hung up on all others, by `lasting_ns`: what `cluster` says of who
  /// is connected is from then. 0: it hasn't.
  std::atomic<int64_t> hung_up_ns{0};
  led_groups led; ///< Filled when the node stops.
  routing_table routes;
  tick_roster ticks;
  std::atomic<uint64_t> tail_bytes_kept{
    tail_bytes_kept_of(0)}; ///< By each group; the pulse sets it.
  unready_groups unready;
  group_board board;
  group_board own_board; ///< The directory's replica, which isn't shown among the groups.
  replica_table replicas;
  std::shared_ptr<actor_board> actors = std::make_shared<actor_board>(); ///< Shared with machines.
  member_news news;
  shared_configurations configurations;
  /// Takes the messages for `calls_group`, on the transport's thread. Null: they are dropped.
  std::function<void(group_received)> on_call;
  /// Hears that a replica here has become its group's leader, on the replica's thread. May be null.
  std::function<void(const std::string& group, uint64_t generation)> on_elected;
  /// Hears that a replica here has stopped for a fault, in the same way.
  std::function<void(const std::string& group, uint64_t generation)> on_replica_failed;
  caucus::catalog_facts catalog_facts;
  std::shared_ptr<const caucus::cluster::catalog_copy> catalog; ///< Null below feature level 3.
  std::shared_ptr<const caucus::cluster::health_board> health;  ///< Likewise.
  /// Shared with machines, which may outlive the node.
  std::shared_ptr<node_metrics> metrics = std::make_shared<node_metrics>();
  leader_lines on_leaders;             ///< In the log.
  std::shared_ptr<budget> uncommitted; ///< Of all groups, in bytes.
  std::shared_ptr<budget> inbound;     ///< Received and not yet looked at, in bytes.
  std::atomic<uint64_t> inbound_dropped{0};
  std::atomic<bool> is_stopping{false}; ///< What takes long gives up.
  peer_counts frame_errors;             ///< Connections ended by bytes that are no frame (L-09).
  std::atomic<uint64_t> log_batches{0}; ///< Written, with a sync or without.
  std::atomic<uint64_t> log_syncs{0};
  std::atomic<uint64_t> log_bytes{0}; ///< That groups appended.
  storage_room room;
  clock_check clock;
  snapshot_transfers transfers;

  wal_writer_actor wal;
  log_reader_actor reader;
  snapshotter_actor snapshots;
  gc_actor collector;
  std::shared_ptr<const snapshot_store> store;
  std::vector<received_address> dispatchers; ///< One for each group worker.
  transport_actor sender;
  pulse_actor pulse;
  node_actor supervisor;

  [[nodiscard]] logger& log() const {
    return lines ? static_cast<logger&>(*lines) : *environment->log;
  }
  [[nodiscard]] group_board& board_for(uint64_t generation) {
    return is_directory(generation) ? own_board : board;
  }
  /// The number of the worker, and of the dispatcher, that runs a group. A group's id is odd.
  [[nodiscard]] size_t worker_of(group_id group) const {
    return dispatchers.size() <= 1 ? 0 : group.value() / 2 % dispatchers.size();
  }
  /// Whether its connected peers tell this node about their replicas.
  [[nodiscard]] bool hears_all_replicas() const {
    return hung_up_ns == 0 && (gate->asks_for_health() || cluster.all().empty());
  }
  /// Where the others reach this node.
  [[nodiscard]] endpoint own_address() const {
    auto address = options.members.at(options.id);
    if (address.port == 0)
      address.port = links->local_endpoint().port;
    return address;
  }
  [[nodiscard]] int64_t election_timeout_ns() const {
    return static_cast<int64_t>(options.election_ticks * options.tick_ms) * 1'000'000;
  }
  /// `by_system`: the same moment by the actor system's clock.
  [[nodiscard]] instant now(caf::actor_clock::time_point by_system) const {
    const auto& counted = environment->boot_clock_ns;
    const std::chrono::nanoseconds mono = by_system.time_since_epoch();
    return {.mono_ns = counted ? counted() : mono.count(), .wall_ns = environment->wall_clock_ns()};
  }
  [[nodiscard]] clock_reading read_clocks(caf::actor_clock::time_point by_system) const {
    return {now(by_system), std::chrono::nanoseconds{by_system.time_since_epoch()}.count()};
  }
  /// Differences of this say how long something lasted, also if the wall clock was set meanwhile.
  [[nodiscard]] int64_t lasting_ns() const {
    return environment->boot_clock_ns ? environment->boot_clock_ns() : environment->wall_clock_ns();
  }
  /// Since 1970.
  [[nodiscard]] int64_t wall_clock_ms() const { return environment->wall_clock_ns() / 1'000'000; }
  /// Since when a peer is connected, or isn't: since 1970. 0: since before this node started.
  [[nodiscard]] int64_t since_ms(const known_peers::peer& x) const {
    constexpr int64_t ns_per_ms = 1'000'000;
    const auto age_ns = lasting_ns() - x.since_ns;
    return x.was_connected ? (environment->wall_clock_ns() - age_ns) / ns_per_ms : 0;
  }
};

using node_context_ptr = std::shared_ptr<node_context>;

inline std::set<node_id> ids_of(const std::map<node_id, endpoint>& members) {
  std::set<node_id> ids;
  for (auto& [id, address] : members)
    ids.insert(id);
  return ids;
}

} // namespace caucus
