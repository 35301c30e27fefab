#pragma once

#include "base/ids.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace caucus {

/// Where and how a group runs that `node::begin_group` begins.
struct group_options {
  /// 0: as many as `nodes` names, else three. A smaller cluster adds the others when it grows.
  uint64_t replicas = 0;
  /// Nodes that keep a replica, unless they are drained. The cluster chooses the other nodes.
  std::set<node_id> nodes{};
  /// In place of the node's options of these names, such as `{"snapshot-entries", 1000}`.
  std::map<std::string, uint64_t> settings{};
};

/// What `node::configure` changes while a group runs. Everything else stays as it is.
struct group_changes {
  uint64_t replicas = 0; ///< 0: as before.
  /// As in `group_options`. An empty set lets the cluster choose all nodes.
  std::optional<std::set<node_id>> nodes{};
  std::map<std::string, uint64_t> settings{};
  std::set<std::string> unset{}; ///< Settings for which the node's options count again.
};

/// How a kind of named actors is laid out. Only the first offer in a cluster decides.
struct kind_options {
  uint32_t shards = 32;  ///< 1 to 1024 groups, among which the names are divided.
  uint64_t replicas = 0; ///< Of each shard. 0: three, or fewer while the cluster is smaller.
  std::map<std::string, uint64_t> settings{}; ///< Of each shard, as in `group_options`.
};

} // namespace caucus
