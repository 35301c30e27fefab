#pragma once

#include "actors/admin/health/node_checks.hpp"
#include "actors/cluster/health/health_board.hpp"

#include <map>
#include <string>
#include <vector>

namespace caucus {

/// The body of `/v1/status`: what a node knows about itself and its peers. The JSON fields mostly
/// have the names of these members.
struct node_report {
  /// A node's health. `state` is `ready`, `not_ready`, `stopping` or `failed`. For a peer it may
  /// also be `silent` (no connection), `refused` (the handshake was refused) or `unknown`.
  struct condition {
    std::string state = "unknown";
    std::vector<std::string> problems{};
    std::string address{}; ///< The address that the node reports; empty if unknown.
  };
  struct peer {
    std::string address{};
    bool is_connected = false;
    int64_t since_ms = 0; ///< Unix time at which `is_connected` last changed; 0 if unknown.
    condition health{};
  };
  struct group_counts {
    uint64_t open = 0;
    uint64_t led = 0;
    uint64_t without_leader = 0;
    uint64_t out_of_service = 0;
    uint64_t awake = 0;
  };

  std::string cluster{};
  node_id node{};
  std::string version{};
  std::string address{};
  int64_t time_ms = 0;
  int64_t started_ms = 0;
  condition health{};
  std::map<node_id, peer> nodes{};     ///< Includes this node.
  std::vector<std::string> warnings{}; ///< Dangers that don't keep any node from serving.
  bool is_restricted = false;          ///< See `port_policy`.
  group_counts groups{};
  uint64_t disk_free_bytes = 0;
  uint64_t disk_size_bytes = 0;
  // Totals since the node started.
  uint64_t log_batches = 0;
  uint64_t log_syncs = 0;
  uint64_t log_bytes = 0;
  uint64_t executed = 0;
  caucus::cluster::health_board::summary
    verdicts{}; ///< On the whole cluster's groups; the field `health`.

  /// `reported` is what the peers report about themselves.
  static node_report of(const node_view& node, const node_checks& checks, int64_t started_ms,
                        const std::map<node_id, condition>& reported);
  [[nodiscard]] std::string to_json() const;
};

} // namespace caucus
