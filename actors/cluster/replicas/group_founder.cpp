#include "actors/cluster/replicas/group_founder.hpp"

#include "actors/cluster/rules/next_step.hpp"

namespace caucus::cluster {

group_founder::behavior_type group_founder::make_behavior() {
  return {[this](cluster_tick) { advance_all(); },
          [this](const catalog_changed& x) {
            if (std::any_of(x.groups.begin(), x.groups.end(),
                            [this](const auto& group) { return groups_.contains(group); }))
              advance_all();
          },
          [this](const own_group_opened& x) { groups_.insert_or_assign(x.name, young_group{x}); },
          [this](const replica_elected& x) {
            if (const auto found = groups_.find(x.name); found != groups_.end())
              advance(found->second, context_.facts());
          }};
}

void group_founder::advance_all() {
  if (groups_.empty() || !context_.copy->status()->is_fresh())
    return;
  const auto facts = context_.facts();
  for (auto next = groups_.begin(); next != groups_.end();)
    next = advance(next->second, facts) ? groups_.erase(next) : std::next(next);
}

bool group_founder::advance(young_group& x, const node_facts& facts) {
  const auto& [group_name, generation, has_members, is_new] = x.opened;
  const auto gauge = context_.reports.board.find(group_name);
  const auto group = context_.copy->find(group_name);
  if (!gauge || (group && group->generation != generation))
    return true;
  if (facts.first_read == 0)
    return false;
  const bool is_empty = gauge->last == 0;
  const bool is_unmarked = group && group->history.phase == group_phase::founding;
  if (!is_empty && !is_unmarked) {
    if (const auto replica = context_.routing.routes.find(hash_group(group_name, generation));
        replica && x.is_founder)
      send(replica, group_found{});
    return true;
  }
  if (!group) {
    // With members from its first start the replica is reported like any other, unless they are
    // only the guess of a wiped node.
    if (context_.has_announced_storage() && (!has_members || context_.peers.past->replaces()))
      tell_catalog(x, {group_command{group_verb::record, group_name, generation}});
    return false;
  }
  const auto* at = group->on(facts.self);
  const auto& options = context_.node.options;
  if (at == nullptr && is_empty && options.join_groups && !options.join_at.empty())
    ask_to_be_added(x, *group);
  else if (at == nullptr)
    leave_out(x);
  else if (at != nullptr && is_empty)
    found_if_chosen(x, *group, facts);
  else if (at != nullptr && gauge->role == raft::role::leader)
    tell_catalog(x,
                 {replica_reports{facts.self,
                                  facts.storage,
                                  {{group_name, generation, at->since, replica_state::leading}}}});
  return false;
}

void group_founder::found_if_chosen(young_group& x, const group_record& group,
                                    const node_facts& facts) {
  const bool was_founder =
    x.opened.has_members && group.on(facts.self)->founder_storage == facts.storage;
  const bool is_chosen = was_founder || may_found(group, facts)
                         || (x.opened.is_new && may_found_unrecorded(group, facts));
  const auto replica = context_.routing.routes.find(hash_group(x.opened.name, group.generation));
  if (!is_chosen || !replica || std::exchange(x.is_founder, true))
    return;
  send(replica,
       group_found{.members = first_configuration(*context_.copy->all(), group),
                   .leads_first = !group.founders.empty() && group.founders.front() == facts.self,
                   .holds_commands = group.history.phase == group_phase::founding});
}

void group_founder::ask_to_be_added(young_group& x, const group_record& group) {
  const auto all = context_.copy->all();
  const auto* own = all->find(context_.self());
  if (own == nullptr || own->state != node_state::active
      || group.history.phase != group_phase::running || std::exchange(x.is_asking, true))
    return;
  if (!x.to_members)
    x.to_members = std::make_shared<route>(
      route{.name = x.opened.name, .incarnation = group.generation, .is_internal = true});
  ask_group(
    {x.to_members, change_members{{{member_change_kind::add, context_.self(), own->address}}}},
    [this, group_name = x.opened.name](const auto&) { end_asking(group_name); });
}

void group_founder::leave_out(young_group& x) {
  const auto replica = context_.routing.routes.find(hash_group(x.opened.name, x.opened.generation));
  if (replica && !std::exchange(x.is_left_out, true))
    send(replica, group_left_out{});
}

void group_founder::tell_catalog(young_group& x, catalog_command what) {
  if (context_.can_reach_catalog() && !std::exchange(x.is_asking, true))
    command(std::move(what),
            [this, group_name = x.opened.name](const auto&) { end_asking(group_name); });
}

void group_founder::end_asking(const std::string& group_name) {
  if (const auto found = groups_.find(group_name); found != groups_.end())
    found->second.is_asking = false;
}

} // namespace caucus::cluster
