#pragma once

#include "actors/cluster/common/cluster_actor.hpp"
#include "actors/cluster/monitoring/own_health.hpp"

namespace caucus::cluster {

/// Tells the catalog what this node knows best: its address, zone, kinds, storage and issuer, and
/// the members of its groups. In the other direction it logs what has become of nodes, and bans
/// removed ones.
class node_reporter final : public cluster_actor<reporter_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "node_reporter"; }

private:
  void report();
  void report_members();
  [[nodiscard]] bool is_worth_reporting(const std::string& group, const member_news::item& x,
                                        const group_record* known) const;
  void advance_storage_version(const storage_record& recorded);
  void announce();
  void declare_issuer();
  void report_copied_directory();
  void update_bans(const node_list& all);
  void follow_nodes();

  std::set<std::string> kinds_;
  file_room_watch file_room_;
  size_t reports_under_way_ = 0;
  bool are_groups_reported_ = false;
  bool is_announcing_ = false;
  bool is_declaring_issuer_ = false;
  bool is_requesting_hold_ = false;

  uint64_t written_version_ = 0;     ///< Of the storage; durable once `own_past` has it.
  uint64_t executed_at_version_ = 0; ///< Entries of all groups, when that version was written.
  int64_t next_version_ns_ = 0;

  std::shared_ptr<const node_list> logged_; ///< Null until the copy is fresh.
  node_set banned_;
};

} // namespace caucus::cluster
