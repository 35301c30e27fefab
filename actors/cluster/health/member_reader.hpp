#pragma once

#include "actors/cluster/health/evidence.hpp"
#include "actors/cluster/health/judgement.hpp"
#include "actors/cluster/records/records.hpp"

namespace caucus::cluster {

/// Decides whom to believe about the members of one group. A replica knows itself best, and its
/// leader knows how far it is. Silence never counts as health. Pure.
struct member_reader {
  const health_evidence& evidence;
  const node_list& nodes;
  const std::string& name;
  const group_record* record; ///< Null if the catalog has none.

  /// Sets the leader, the members and their states. The other facts must be set.
  void fill(group_facts& facts) const;

private:
  /// Null unless the node is reporting, and has a replica of this generation.
  [[nodiscard]] const replica_facts* report_of(node_id node) const;
  [[nodiscard]] node_id find_leader() const;
  [[nodiscard]] membership::configuration find_members(node_id leader) const;
  [[nodiscard]] bool has_lost_disk(node_id node) const;
  [[nodiscard]] voter_state state_of(node_id node, const group_facts& facts) const;
  [[nodiscard]] voter_state state_without_link(node_id node, node_id leader) const;
  [[nodiscard]] voter_problem problem_of_open(node_id node, const replica_facts& replica,
                                              node_id leader) const;
};

} // namespace caucus::cluster
