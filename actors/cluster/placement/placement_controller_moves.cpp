// The other half of placement_controller: the steps of one move.

#include "actors/cluster/placement/placement_controller.hpp"
#include "actors/cluster/rules/group_health.hpp"
#include "actors/cluster/rules/placement.hpp"

namespace caucus::cluster {

template <class Answer>
callback<call_answer> placement_controller::unless_outdated(const move_ptr& x,
                                                            callback<Answer> on_done) {
  x->is_asking = true;
  return expecting<Answer>([this, x, on_done = std::move(on_done)](const result<Answer>& answer) {
    x->is_asking = false;
    const bool is_current =
      leading_ && leading_->moves.contains(x->name) && leading_->moves.at(x->name) == x;
    if (is_current && context_.copy->find(x->name) == x->group)
      on_done(answer);
  });
}

void placement_controller::record(const move_ptr& x, group_command what) {
  what.name = x->name;
  what.revision = x->group->revision;
  x->is_asking = true;
  command({std::move(what)}, [x](const auto&) { x->is_asking = false; });
}

void placement_controller::advance(const move_ptr& x) {
  if (x->is_asking || x->is_over)
    return;
  const auto& group = x->group = context_.copy->find(x->name);
  x->is_over = !group || !needs_care(*context_.copy->all(), x->name, *group);
  if (x->is_over)
    return;
  // Without asking the group: a closed one runs only once it moves.
  if (is_placed(group->generation) && !group->is_moving() && !has_plan(x, group->voters()))
    return;
  if (!x->to_leader || x->to_leader->incarnation != group->incarnation())
    x->to_leader = std::make_shared<route>(
      route{.name = x->name, .incarnation = group->incarnation(), .is_internal = true});
  ask_group({x->to_leader, inspection{}},
            unless_outdated<committed_members>(
              x, [this, x](const auto& answer) { on_members(x, answer); }));
}

void placement_controller::on_members(const move_ptr& x, const result<committed_members>& answer) {
  // Whether a group without a leader is lost depends on how far its move has come.
  if (answer && answer->now.leader == 0 && is_placed(x->group->generation) && x->group->is_moving()
      && answer->now.configuration > x->group->configuration)
    return record(x, {.verb = group_verb::note_voters,
                      .configuration = answer->now.configuration,
                      .nodes = voters_of(answer->now)});
  if (is_lost(*context_.copy->all(), *x->group) && (!answer || answer->now.leader == 0))
    return wait(*x, "it is lost; recover it, restore it or delete it (see caucus why)");
  if (!answer || !answer->now.is_leader)
    return wait(*x, answer ? "it has no leader; start a majority of its nodes, or remove those "
                             "that are gone for good and see 'caucus recover'"
                           : answer.reason().what);
  const auto& now = answer->now;
  if (!answer->is_committed || now.is_joint
      || (!x->group->is_moving() && now.configuration != x->group->configuration))
    return wait(*x, "its members are changing; if that lasts, keep all disks and see 'caucus why'");
  if (has_plan(x, voters_of(now)))
    take_step(x, now);
}

bool placement_controller::has_plan(const move_ptr& x, const node_set& voters) {
  const auto all = context_.copy->all();
  const auto& group = *x->group;
  observed_nodes now{alive_nodes(context_.peers, *all), voters,
                     candidates_for(*all, x->name, group)};
  std::erase_if(now.candidates,
                [&](uint64_t id) { return x->has_opened.contains(id) && !x->has_opened[id]; });
  for (const auto& at : group.places)
    if (const auto* node = all->find(at.node); at.is_arriving && is_placed(group.generation)
                                               && node != nullptr
                                               && !node->kinds.contains(kind_of(x->name)))
      now.unfit.insert(at.node);
  const auto wanted = choose_voters(*all, group, now);
  for (const auto id : wanted) {
    if (is_placed(group.generation) || group.on(id) != nullptr || x->has_opened.contains(id))
      continue;
    ask<call_answer>(
      context_.rpc,
      rpc_request{id, {x->name, group.generation, inspection{}}, context_.timeouts_ns(3)},
      unless_outdated<committed_members>(x, [x, id](const auto& answer) {
        if (answer || answer.reason().code == errc::no_such_group)
          x->has_opened[id] = answer && answer->now.fault.empty();
      }));
    return false;
  }
  if (group.is_moving() && wanted == group.wanted)
    return true;
  const auto is_to_go = [&](const place& at) { return at.is_learner && !all->stays(at.node); };
  if (!wanted.empty()
      && (group.is_moving() || wanted != group.voters()
          || std::any_of(group.places.begin(), group.places.end(), is_to_go))) {
    record(x, {.verb = group_verb::move, .nodes = wanted});
    return false;
  }
  x->is_over = true;
  x->obstacle = now.candidates.empty()
                  ? "no other node can take a replica; join one that has room, and whose program "
                    "has the group or its kind"
                  : node_name(now.candidates.front())
                      + " could take a replica, but is away; start it or remove it";
  return false;
}

void placement_controller::take_step(const move_ptr& x, const group_members& now) {
  const auto all = context_.copy->all();
  const auto& group = *x->group;
  goal wanted{.voters = group.wanted};
  node_set learners;
  bool has_strangers = false; // An operator has added them meanwhile.
  for (const auto& member : now.members) {
    const auto* at = group.on(member.node);
    if (at == nullptr && !is_placed(group.generation))
      has_strangers = true;
    else if (at != nullptr && at->is_learner && all->stays(member.node))
      learners.insert(member.node);
    else if (!wanted.voters.contains(member.node))
      wanted.unwanted.insert(member.node);
  }
  auto next = next_step(wanted, now, *all);
  // Once: a node with a higher priority gets the lead back, and steps down when it is removed.
  if (std::holds_alternative<transfer_leadership>(next)
      && std::exchange(x->has_transferred, true)) {
    auto whoever_leads = now;
    whoever_leads.leader = 0;
    next = next_step(wanted, whoever_leads, *all);
  }
  const auto ask_leader = [&](call_request what, callback<outcome> on_done) {
    ask_group({x->to_leader, std::move(what)}, unless_outdated<outcome>(x, std::move(on_done)));
  };
  const auto go_on = [this, x](const result<outcome>& answer) { on_step(x, answer); };
  if (const auto* change = std::get_if<change_members>(&next))
    ask_leader(*change, go_on);
  else if (const auto* transfer = std::get_if<transfer_leadership>(&next))
    ask_leader(*transfer, go_on);
  else if (const auto* behind = std::get_if<catching_up>(&next))
    wait(*x, node_name(behind->node) + " is still catching up", 30);
  else if (x->confirmed != std::pair{group.revision, now.term})
    // A deposed leader may tell members that are out of date. Closing a session that never was
    // commits an entry that no state machine sees.
    ask_leader(close_session{}, [this, x](const result<outcome>& answer) {
      if (!answer || answer->index == 0)
        return wait(*x, "its leader commits nothing");
      x->confirmed = {x->group->revision, answer->term};
    });
  else // With an older number, the catalog takes the next report of the members.
    record(x, {.verb = group_verb::settle,
               .configuration = has_strangers ? group.configuration : now.configuration,
               .nodes = learners});
}

void placement_controller::on_step(const move_ptr& x, const result<outcome>& answer) {
  if (!answer || answer->kind != outcome_kind::committed)
    return wait(*x, !answer                  ? answer.reason().what
                    : answer->detail.empty() ? std::string{explain(answer->reason)}
                                             : answer->detail);
  x->progress_ns = now_ns();
  if (answer->index != 0)
    x->confirmed = {x->group->revision, answer->term};
  advance(x);
}

void placement_controller::wait(group_move& x, const std::string& why, int64_t timeouts) {
  if (now_ns() - x.progress_ns <= context_.timeouts_ns(timeouts))
    return;
  x.obstacle = why;
  x.is_over = true;
}

} // namespace caucus::cluster
