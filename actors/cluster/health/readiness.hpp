#pragma once

#include "actors/cluster/health/health_view.hpp"
#include "actors/reports/replica_table.hpp"

namespace caucus::cluster {

inline constexpr std::string_view catalog_unread_text =
  "this node hasn't read the cluster's catalog yet";

/// Whether a node that began with an empty disk has got everything back, so that the next node can
/// lose its disk (ADR 0051). Pure, but for reading the copy and the table.
struct readiness_rule {
  node_id self;
  uint64_t storage = 0; ///< The id of this node's data directory.
  const catalog_copy& catalog;
  const replica_table& replicas;
  const health_view& view;

  /// Says what the node still lacks; empty if it lacks nothing. Precondition: the cluster has a
  /// catalog, or will have one.
  [[nodiscard]] std::string find_lack() const;

private:
  [[nodiscard]] bool is_whole(const std::string& name, uint64_t generation, bool must_vote) const;
  [[nodiscard]] bool lacks(const std::string& name, const group_record& record) const;
};

/// Whether readiness leaves the group out. No node can serve it, so it would take all of them out
/// of a load balancer.
constexpr bool is_left_out_of_readiness(group_standing x) {
  return x == group_standing::lost || x == group_standing::not_offered;
}

} // namespace caucus::cluster
