#pragma once

#include "actors/admin/health/node_checks.hpp"

#include <map>
#include <string>
#include <vector>

namespace caucus {

/// What a node knows about itself and the cluster: for `/v1/status`, whose fields have these names.
struct node_report {
  /// How a node is: `ready`, `not_ready`, `stopping`, `failed`; of others also `silent` (there is
  /// no connection), `refused` (one of the two nodes doesn't accept the other) and `unknown`.
  struct condition {
    std::string state = "unknown";
    std::vector<std::string> problems{};
    std::string address{}; ///< Where it says that it is; empty: it hasn't said.
  };
  struct peer {
    std::string address{};
    bool is_connected = false;
    int64_t since_ms = 0; ///< Since 1970: since when it is, or isn't. 0: nobody knows.
    condition is{};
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
  condition is{};
  std::map<node_id, peer> nodes{}; ///< With this one.
  group_counts groups{};
  uint64_t disk_free_bytes = 0;
  uint64_t disk_size_bytes = 0;
  // Since the node started.
  uint64_t log_batches = 0;
  uint64_t log_syncs = 0;
  uint64_t log_bytes = 0;
  uint64_t executed = 0;

  /// `said`: what others say about themselves.
  static node_report of(const node_context& node, const node_checks& checks, int64_t started_ms,
                        const std::map<node_id, condition>& said);
  [[nodiscard]] std::string to_json() const;
};

/// Where others reach this node.
endpoint own_address(const node_context& node);

} // namespace caucus
