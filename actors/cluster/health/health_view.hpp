#pragma once

#include "actors/cluster/health/evidence.hpp"
#include "actors/cluster/health/judgement.hpp"
#include "actors/cluster/records/catalog_copy.hpp"

namespace caucus::cluster {

/// The cluster as one node sees it at one moment. It puts a group's record and the reports of its
/// replicas together, as the facts that `judge_health` takes. Pure, but for reading the copy.
class health_view {
public:
  health_view(node_id self, int64_t now_ms, const health_evidence& evidence,
              const catalog_copy& catalog);

  /// Nothing if the cluster has no such group, as far as this node knows.
  [[nodiscard]] std::optional<group_facts> facts_of(const std::string& name) const;
  /// Every name that may have facts, in order. The catalog's is among them.
  [[nodiscard]] std::set<std::string> all_names() const;
  /// Whether some node has the group open.
  [[nodiscard]] bool is_open_anywhere(const std::string& name) const;
  [[nodiscard]] bool has_catalog_majority() const { return has_catalog_majority_; }
  /// Whether every node that has the group's replicas has reported.
  [[nodiscard]] bool are_all_reporting(const group_record& record) const;
  [[nodiscard]] group_standing standing_of(const std::string& name,
                                           const group_record& record) const;

private:
  [[nodiscard]] std::optional<group_facts> facts_without_record(const std::string& name) const;
  [[nodiscard]] group_facts gather(const std::string& name, const group_record* record,
                                   group_origin origin, group_standing standing) const;
  /// How many nodes could have a replica. An empty kind stands for the catalog.
  [[nodiscard]] uint64_t count_hosts(const std::string& kind) const;

  node_id self_;
  int64_t now_ms_;
  const health_evidence& evidence_;
  const catalog_copy& catalog_;
  std::shared_ptr<const node_list> nodes_;
  std::shared_ptr<const catalog_status> status_;
  bool has_catalog_majority_ = true;
};

} // namespace caucus::cluster
