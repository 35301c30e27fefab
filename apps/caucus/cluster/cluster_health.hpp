#pragma once

#include "apps/caucus/nodes/cluster_client.hpp"

namespace caucus_tool {

/// One node's verdicts on all groups of the cluster: the first page of `/v1/health`.
struct cluster_health {
  json fields;

  static caucus::result<cluster_health> fetch(cluster_client& client, const caucus::endpoint& node);

  /// False if the node is starting or has failed. Then the counts may be wrong.
  [[nodiscard]] bool is_complete() const { return bool_field(fields, "is_complete"); }
  /// `health` is `well`, `degraded`, `unavailable` or `lost`.
  [[nodiscard]] int64_t count(const char* health) const { return int_field(fields, health); }
  [[nodiscard]] int64_t count_in_trouble() const;
  /// One of the same four words; empty if the node knows of no catalog.
  [[nodiscard]] std::string of_catalog() const;
  /// Some lines: the counts, the worst groups, and what to do next.
  [[nodiscard]] std::string describe() const;
};

/// Such as "1 group".
std::string format_group_count(int64_t groups);

} // namespace caucus_tool
