#include "actors/cluster/keeper.hpp"

namespace caucus::cluster {

namespace {

/// A process that was given an id and doesn't come has lost it.
constexpr int64_t joining_ns_max = int64_t{120} * 1'000'000'000;

} // namespace

void keeper::look() {
  const auto all = at_.copy.all();
  std::erase_if(heard_ns_, [&](const auto& x) {
    return all->find(x.first) == nullptr || is_alive(at_.node, x.first);
  });
  for (const auto& [id, node] : all->nodes)
    if (!is_alive(at_.node, id))
      heard_ns_.try_emplace(id, at_.now_ns());
  find_needy(*all);
  move_groups();
  tend_nodes(*all);
  tend_directory();
}

int64_t keeper::silence_ns(uint64_t node) const {
  const auto heard = heard_ns_.find(node);
  return heard == heard_ns_.end() ? 0 : at_.now_ns() - heard->second;
}

void keeper::note(const std::string& name) {
  if (const auto group = at_.copy.find(name); group && needs_care(*at_.copy.all(), name, *group))
    needy_.insert(name);
  else
    needy_.erase(name);
}

void keeper::find_needy(const roster& all) {
  decltype(seen_nodes_) nodes;
  for (const auto& [id, node] : all.nodes)
    nodes.emplace(id, std::pair{node.state, node.kinds});
  if (nodes == seen_nodes_)
    return;
  seen_nodes_ = std::move(nodes);
  needy_.clear();
  obstacle_ = {};
  resume_ns_ = 0;
  for (const auto& [name, group] : at_.copy.groups())
    if (needs_care(all, name, *group))
      needy_.insert(needy_.end(), name);
}

void keeper::move_groups() {
  constexpr uint64_t one_move = 1000;
  const auto& options = at_.node.options;
  allowance_ = allowance_ % one_move + options.moves_per_second * options.tick_ms;
  for (; allowance_ >= one_move && !needy_.empty() && movers_.size() < 2 * options.moves_per_second
         && at_.now_ns() >= resume_ns_;
       allowance_ -= one_move) {
    const auto next = needy_.upper_bound(cursor_);
    cursor_ = next == needy_.end() ? "" : *next;
    if (next == needy_.end())
      resume_ns_ = at_.now_ns() + at_.timeouts_ns(1);
    else if (!movers_.contains(*next))
      movers_.emplace(*next, std::make_shared<group_mover>(at_, link_, *next));
  }
  for (const auto& [name, mover] : movers_) {
    at_.within_tick(name, [weak = std::weak_ptr{mover}] {
      if (const auto x = weak.lock())
        x->look();
    });
    if (!mover->obstacle().empty() && (obstacle_.first.empty() || obstacle_.first == name))
      obstacle_ = {name, mover->obstacle()};
  }
  std::erase_if(movers_, [](const auto& x) { return x.second->is_over(); });
  if (!needy_.contains(obstacle_.first))
    obstacle_ = {};
}

void keeper::tend_nodes(const roster& all) {
  const auto dead_ns = static_cast<int64_t>(at_.node.options.remove_dead_after_ms) * 1'000'000;
  const auto members = at_.node.own_board.find(std::string{directory_name});
  for (const auto& [id, node] : all.nodes) {
    const bool never_came = node.is_expected() && silence_ns(id) > joining_ns_max;
    if (node.state != node_state::leaving && all.stays(at_.self())
        && (never_came || (dead_ns != 0 && silence_ns(id) > dead_ns)))
      tell({node_verb::leave, id});
    else if (node.state == node_state::leaving && node.replicas == 0 && members
             && !members->members()->is_voter(node_id{id}))
      tell({node_verb::retire, id});
  }
  if (all.obstacle != obstacle_.second)
    tell({.verb = node_verb::explain, .text = obstacle_.second});
}

void keeper::tell(node_command x) {
  if (!std::exchange(is_telling_, true))
    link_.send(caf::make_message(std::move(x)),
               [self = shared_from_this()](const auto&) { self->is_telling_ = false; });
}

void keeper::tend_directory() {
  if (std::exchange(is_tending_, true))
    return;
  at_.ask<committed_members>(at_.self(), {std::string{directory_name}, link_.mark(), inspection{}},
                             [self = shared_from_this()](const result<committed_members>& told) {
                               self->is_tending_ = false;
                               if (told && told->is_committed && told->now.is_leader
                                   && !told->now.is_joint)
                                 self->change_directory(told->now);
                             });
}

void keeper::change_directory(const group_members& now) {
  const auto all = at_.copy.all();
  circumstances known{.voters = voters_of(now)};
  for (const auto& [id, node] : all->nodes)
    if (is_alive(at_.node, id)
        || (known.voters.contains(id) && silence_ns(id) < at_.timeouts_ns(10)))
      known.alive.insert(id);
  goal wanted{.voters = choose_directory_voters(*all, known), .wants_addresses = true};
  for (const auto& [id, node] : all->nodes)
    if (!wanted.voters.contains(id) && (link_.has_member(id) || is_alive(at_.node, id)))
      wanted.learners.insert(id);
  for (const auto& x : now.members)
    if (all->find(x.node) == nullptr && !wanted.voters.contains(x.node))
      wanted.unwanted.insert(x.node);
  call asked{std::string{directory_name}, link_.mark()};
  const auto next = next_step(wanted, now, *all);
  if (const auto* change = std::get_if<change_members>(&next))
    asked.what = *change;
  else if (const auto* transfer = std::get_if<transfer_leadership>(&next))
    asked.what = *transfer;
  else
    return;
  is_tending_ = true;
  at_.ask<outcome>(at_.self(), asked, [self = shared_from_this()](const result<outcome>& told) {
    self->is_tending_ = false;
    if (told && told->kind == outcome_kind::committed)
      self->tend_directory();
  });
}

} // namespace caucus::cluster
