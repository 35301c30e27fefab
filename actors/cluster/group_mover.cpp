#include "actors/cluster/group_mover.hpp"

namespace caucus::cluster {

template <class Answer, class Then>
void group_mover::ask(uint64_t node, call_request what, Then then) {
  is_asking_ = true;
  at_.ask<Answer>(node, {name_, group_->generation, std::move(what)},
                  [weak = weak_from_this(), then](const result<Answer>& told) {
                    const auto self = weak.lock();
                    if (!self)
                      return;
                    self->is_asking_ = false;
                    if (self->at_.copy.find(self->name_) == self->group_)
                      then(told);
                  });
}

void group_mover::tell(group_command x) {
  x.name = name_;
  x.revision = group_->revision;
  is_asking_ = true;
  link_.send(caf::make_message(std::move(x)), [weak = weak_from_this()](const auto&) {
    if (const auto self = weak.lock())
      self->is_asking_ = false;
  });
}

void group_mover::look() {
  if (is_asking_ || is_over_)
    return;
  group_ = at_.copy.find(name_);
  is_over_ = !group_ || !needs_care(*at_.copy.all(), name_, *group_);
  if (is_over_)
    return;
  // Without asking it: a closed group runs only once it moves.
  if (is_placed(group_->generation) && !group_->is_moving() && !has_plan(group_->voters()))
    return;
  for (size_t i = 0; i < group_->places.size() && !is_alive(at_.node, leader_); ++i)
    leader_ = group_->places[guesses_++ % group_->places.size()].node;
  ask<committed_members>(leader_, inspection{}, [this](const auto& told) { on_members(told); });
}

void group_mover::on_members(const result<committed_members>& told) {
  if (!told || !told->now.is_leader) {
    leader_ = told && told->now.is_member ? told->now.leader : 0;
    return wait(told ? "it has no leader; start a majority of its nodes, or delete it"
                     : told.reason().what);
  }
  const auto& now = told->now;
  if (!told->is_committed || now.is_joint
      || (!group_->is_moving() && now.configuration != group_->configuration))
    return wait("its members are changing");
  if (has_plan(voters_of(now)))
    take_step(now);
}

bool group_mover::has_plan(const node_set& voters) {
  const auto all = at_.copy.all();
  circumstances now{.voters = voters, .candidates = candidates_for(*all, name_, *group_)};
  for (const auto& [id, node] : all->nodes)
    if (is_alive(at_.node, id))
      now.alive.insert(id);
  std::erase_if(now.candidates,
                [this](uint64_t id) { return has_opened_.contains(id) && !has_opened_[id]; });
  const auto wanted = choose_voters(*all, *group_, now);
  for (const auto id : wanted) {
    if (is_placed(group_->generation) || group_->on(id) != nullptr || has_opened_.contains(id))
      continue;
    ask<committed_members>(id, inspection{}, [this, id](const auto& told) {
      if (told || told.reason().code == errc::no_such_group)
        has_opened_[id] = told && told->now.fault.empty();
    });
    return false;
  }
  if (group_->is_moving() && wanted == group_->wanted)
    return true;
  const auto is_to_go = [&](const place& x) { return x.is_learner && !all->stays(x.node); };
  if (!wanted.empty()
      && (group_->is_moving() || wanted != group_->voters()
          || std::any_of(group_->places.begin(), group_->places.end(), is_to_go)))
    tell({.verb = group_verb::move, .nodes = wanted});
  else if (now.candidates.empty())
    give_up("no other node can take a replica; join one whose program has the group or its kind");
  else
    give_up(node_name(now.candidates.front())
            + " could take a replica, but is away; start it or remove it");
  return false;
}

void group_mover::take_step(const group_members& now) {
  const auto all = at_.copy.all();
  goal wanted{.voters = group_->wanted};
  node_set learners;
  bool has_strangers = false; // An operator has added them meanwhile.
  for (const auto& x : now.members) {
    const auto* at = group_->on(x.node);
    if (at == nullptr && !is_placed(group_->generation))
      has_strangers = true;
    else if (at != nullptr && at->is_learner && all->stays(x.node))
      learners.insert(x.node);
    else if (!wanted.voters.contains(x.node))
      wanted.unwanted.insert(x.node);
  }
  const auto on_outcome = [this](const result<outcome>& told) {
    if (!told || told->kind != outcome_kind::committed)
      return wait(!told                  ? told.reason().what
                  : told->detail.empty() ? std::string{explain(told->reason)}
                                         : told->detail);
    progress_ns_ = at_.now_ns();
    if (told->index != 0)
      confirmed_ = {group_->revision, told->term};
    leader_ = told->leader != 0 ? told->leader : leader_;
    look();
  };
  auto next = next_step(wanted, now, *all);
  // Once: a node with a higher priority gets the lead back, and steps down when it is removed.
  if (std::holds_alternative<transfer_leadership>(next) && std::exchange(has_transferred_, true)) {
    auto whoever_leads = now;
    whoever_leads.leader = 0;
    next = next_step(wanted, whoever_leads, *all);
  }
  if (const auto* change = std::get_if<change_members>(&next))
    ask<outcome>(leader_, *change, on_outcome);
  else if (const auto* transfer = std::get_if<transfer_leadership>(&next))
    ask<outcome>(leader_, *transfer, on_outcome);
  else if (const auto* behind = std::get_if<catching_up>(&next))
    wait(node_name(behind->node) + " is still catching up", 30);
  else if (confirmed_ != std::pair{group_->revision, now.term})
    confirm();
  else // With an older number, the directory takes the next report of the members.
    tell({.verb = group_verb::settle,
          .configuration = has_strangers ? group_->configuration : now.configuration,
          .nodes = learners});
}

/// To close a session that never was is an entry that no state machine sees.
void group_mover::confirm() {
  ask<outcome>(leader_, close_session{}, [this](const result<outcome>& told) {
    if (!told || told->index == 0)
      return wait("its leader commits nothing");
    confirmed_ = {group_->revision, told->term};
  });
}

void group_mover::wait(const std::string& why, int64_t timeouts) {
  if (at_.now_ns() - progress_ns_ > at_.timeouts_ns(timeouts))
    give_up(why);
}

void group_mover::give_up(const std::string& why) {
  obstacle_ = "group '" + name_ + "': " + why;
  is_over_ = true;
}

} // namespace caucus::cluster
