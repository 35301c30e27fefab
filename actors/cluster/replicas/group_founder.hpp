#pragma once

#include "actors/cluster/common/cluster_actor.hpp"

namespace caucus::cluster {

/// Looks after the empty replicas of groups that the program opens itself. It has the catalog
/// choose the founders of a new group, lets those vote, and has the group marked as founded. With
/// the option `join-groups` it adds this node to a group that exists.
class group_founder final : public cluster_actor<founder_actor> {
public:
  using cluster_actor::cluster_actor;

  behavior_type make_behavior() override;
  const char* name() const override { return "group_founder"; }

private:
  struct young_group {
    own_group_opened opened;
    bool is_founder = false;  ///< The replica was told so.
    bool is_left_out = false; ///< The same.
    bool is_asking = false;
    std::shared_ptr<route> to_members{};
  };

  void advance_all();
  /// @returns whether nothing is left to do for the group.
  bool advance(young_group& x, const node_facts& facts);
  void found_if_chosen(young_group& x, const group_record& group, const node_facts& facts);
  void ask_to_be_added(young_group& x, const group_record& group);
  void leave_out(young_group& x);
  void tell_catalog(young_group& x, catalog_command what);
  void end_asking(const std::string& group_name);

  std::map<std::string, young_group> groups_;
};

} // namespace caucus::cluster
