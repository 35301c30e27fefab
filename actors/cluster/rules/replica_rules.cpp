#include "actors/cluster/rules/replica_rules.hpp"

#include "base/gathered_replica.hpp"

namespace caucus::cluster {

namespace {

/// Nothing is deleted only because the catalog was lost, or a part of its log.
replica_action action_for_unwanted(const local_replica& here, const group_record* group,
                                   const node_list& all, const node_facts& node) {
  if (node.first_read == 0 || directory_mark_of(here.generation) != node.catalog_mark)
    return replica_action::none;
  if (group == nullptr || group->generation != here.generation)
    return all.may_have_lost(here.generation) ? replica_action::none : replica_action::erase;
  const auto* at = group->on(node.self);
  if (here.since == 0)
    return replica_action::none;
  if (all.has_skipped(here.since) || is_gathered(here.since))
    return at == nullptr && !group->history.is_unverified ? replica_action::empty
                                                          : replica_action::none;
  return at == nullptr || at->since != here.since ? replica_action::empty : replica_action::none;
}

replica_action action_for_absent(const local_replica* here, const group_record& group,
                                 const node_facts& node) {
  if (node.first_read == 0 || group.on(node.self) == nullptr || !group.runs()
      || group.history.phase == group_phase::importing)
    return replica_action::none;
  return here == nullptr && may_found(group, node) ? replica_action::create_founder
                                                   : replica_action::create_newcomer;
}

} // namespace

bool may_found(const group_record& group, const node_facts& node) {
  const auto* at = group.on(node.self);
  const auto& founders = group.founders;
  if (node.first_read == 0 || at == nullptr
      || std::find(founders.begin(), founders.end(), node.self) == founders.end()
      || (is_placed(group.generation) ? at->since != revision_of(group.generation)
                                      : at->since == 0))
    return false;
  const bool is_unmarked = group.history.phase == group_phase::founding;
  if (is_unmarked && founders.size() == 1) // There is no other voter to mislead.
    return true;
  if (at->founder_storage == 0) // Recorded before this node announced its storage.
    return at->since > node.first_read || (is_unmarked && node.is_first_storage);
  return at->founder_storage == node.storage
         && (is_unmarked || group.history.founded_at > node.first_read);
}

bool may_found_unrecorded(const group_record& group, const node_facts& node) {
  return node.first_read != 0 && node.is_first_storage && !is_placed(group.generation)
         && group.founders.empty() && group.configuration == 0 && group.on(node.self) != nullptr;
}

replica_action next_action(const local_replica* here, const group_record* group,
                           const node_list& all, const node_facts& node) {
  if (group != nullptr && !is_placed(group->generation))
    group = nullptr;
  if (here == nullptr)
    return group == nullptr ? replica_action::none : action_for_absent(here, *group, node);
  const bool is_recorded = group != nullptr && group->generation == here->generation;
  if (is_recorded && group->state == group_state::deleting)
    return replica_action::erase;
  if (const auto action = action_for_unwanted(*here, group, all, node);
      action != replica_action::none)
    return action;
  if (here->since == 0)
    return is_recorded ? action_for_absent(here, *group, node) : replica_action::none;
  if (here->is_diverged)
    return replica_action::empty;
  if (is_recorded && group->history.phase == group_phase::recovering && node.first_read != 0
      && group->on(node.self) != nullptr && here->recovered_at != group->history.recovered_at)
    return here->is_open ? replica_action::close : replica_action::recover;
  // The catalog learns of a gathered replica only while it is open, even if the group is closed.
  const bool awaits_adoption =
    is_recorded && group->history.is_unverified && is_gathered(here->since);
  if ((is_recorded && !group->runs() && !awaits_adoption)
      || (here->is_open && here->is_due_for_retry))
    return here->is_open ? replica_action::close : replica_action::none;
  return here->is_open ? replica_action::none : replica_action::open;
}

std::optional<replica_state> next_report(const local_replica* here, const group_record& group,
                                         const node_facts& node) {
  const auto* at = group.on(node.self);
  if (node.first_read == 0 || at == nullptr)
    return std::nullopt;
  const bool is_here = here != nullptr && here->generation == group.generation && here->since != 0;
  if (group.state == group_state::deleting) {
    const bool is_told = at->state >= replica_state::dropped;
    return is_here || is_told ? std::nullopt : std::optional{replica_state::dropped};
  }
  const auto phase = group.history.phase;
  if (phase != group_phase::running && is_here && here->is_leader
      && (phase != group_phase::recovering || here->recovered_at == group.history.recovered_at))
    return replica_state::leading;
  const bool is_about_to_begin =
    !is_here && may_found(group, node) && (group.runs() || phase == group_phase::founding);
  if (!is_placed(group.generation) || is_about_to_begin
      || (is_here && phase == group_phase::recovering)
      || (phase == group_phase::importing && at->founder_storage == node.storage))
    return std::nullopt;
  const bool is_expected =
    !at->is_arriving && (!group.is_moving() || group.wanted.contains(node.self));
  const bool is_complete = is_here && here->is_complete;
  if (at->state == replica_state::missing)
    return is_complete ? std::optional{replica_state::intact} : std::nullopt;
  // A replica that a move has taken out of the group isn't complete, but has lost nothing.
  const bool has_lost_data = !at->is_arriving && (!is_here || here->is_newcomer);
  return !is_complete && (is_expected || has_lost_data) ? std::optional{replica_state::missing}
                                                        : std::nullopt;
}

} // namespace caucus::cluster
