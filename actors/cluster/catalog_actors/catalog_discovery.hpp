#pragma once

#include "actors/cluster/common/cluster_actor.hpp"

namespace caucus::cluster {

/// Finds the cluster's catalog for a node that has no replica of it. In a cluster that was started
/// with `--members`, it also founds the catalog if `plan_catalog` says so, once the nodes that
/// have answered have promised not to (docs/adr/0027).
class catalog_discovery final : public cluster_actor<discovery_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "catalog_discovery"; }

private:
  discovery_answer answer(const discovery_call& x);
  [[nodiscard]] address_book known_nodes() const;
  /// The same, but with an empty address for those that this node has never met.
  [[nodiscard]] address_book nodes_for_answer();
  bool promise(uint64_t to);
  void begin_round();
  void ask_all(discovery_request what);
  void on_answer(uint64_t from, discovery_answer x);
  void decide(discovery_request asked);
  void adopt(discovery_answer first);

  address_book nodes_; ///< Of this round.
  std::map<uint64_t, discovery_answer> answers_;
  size_t missing_ = 0;
  bool is_wanted_ = false;
  bool is_found_ = false;
  int64_t listened_until_ns_ = 0;
  uint64_t promised_to_ = 0;
  int64_t promised_until_ns_ = 0;
};

} // namespace caucus::cluster
