#include "actors/cluster/placement/placement_controller.hpp"

#include "actors/cluster/rules/placement.hpp"

namespace caucus::cluster {

namespace {

/// A process that was given an id and doesn't come has lost it.
constexpr int64_t joining_ns_max = int64_t{120} * 1'000'000'000;

} // namespace

placement_controller::behavior_type placement_controller::make_behavior() {
  return {[this](cluster_tick) { on_tick(); }, [this](const catalog_changed& x) { on_change(x); },
          [this](const wake_up& x) {
            if (transfers_.erase(x.group) != 0)
              transfer_leadership_of(x.group);
            if (leading_ && leading_->moves.contains(x.group))
              advance(leading_->moves.at(x.group));
          }};
}

void placement_controller::on_tick() {
  if (context_.can_reach_catalog())
    choose_transfers();
  if (!context_.leads_catalog())
    return leading_.reset();
  if (!leading_)
    leading_ = leadership{};
  const auto all = context_.copy->all();
  const auto returned_or_removed_nodes =
    std::erase_if(leading_->silent_since_ns, [&](const auto& x) {
      return all->find(x.first) == nullptr || is_alive(context_.peers, x.first);
    });
  for (const auto& [id, node] : all->nodes)
    if (!is_alive(context_.peers, id))
      leading_->silent_since_ns.try_emplace(id, now_ns());
  find_needy(*all);
  schedule_moves();
  // The obstacle may name a node that is back, and its group's next turn can be minutes away.
  if (returned_or_removed_nodes != 0)
    leading_->obstacle = {};
  retire_nodes(*all);
  inspect_catalog();
}

void placement_controller::on_change(const catalog_changed& x) {
  if (x.is_everything)
    leading_.reset();
  if (!leading_)
    return;
  const auto all = context_.copy->all();
  for (const auto& group_name : x.groups) {
    const auto group = context_.copy->find(group_name);
    if (!group || !needs_care(*all, group_name, *group))
      leading_->needy.erase(group_name);
    else if (leading_->needy.insert(group_name).second && group->is_moving())
      begin_move(group_name); // The balancer has recorded it, at its own rate.
  }
  if (all->nodes.size() != leading_->seen_nodes.size()) // A node that joins waits for this.
    inspect_catalog();
}

int64_t placement_controller::silence_ns(uint64_t node) {
  const auto since = leading_->silent_since_ns.find(node);
  return since == leading_->silent_since_ns.end() ? 0 : now_ns() - since->second;
}

void placement_controller::wake_up_for(const std::string& group_name) {
  const auto offset = hash_group(group_name, 0).value() / 2 % context_.node.options.tick_ms;
  delayed_send(this, std::chrono::milliseconds{offset}, wake_up{group_name});
}

void placement_controller::find_needy(const node_list& all) {
  decltype(leading_->seen_nodes) nodes;
  for (const auto& [id, node] : all.nodes)
    nodes.emplace(id, std::tuple{node.state, node.has_room(), node.kinds});
  if (nodes == leading_->seen_nodes)
    return;
  leading_->seen_nodes = std::move(nodes);
  leading_->needy.clear();
  leading_->obstacle = {};
  leading_->resume_ns = 0;
  context_.copy->for_each([&](const std::string& group_name, const group_record& group) {
    if (needs_care(all, group_name, group))
      leading_->needy.insert(leading_->needy.end(), group_name);
  });
}

void placement_controller::begin_move(const std::string& group_name) {
  auto& moves = leading_->moves;
  if (moves.size() < 2 * context_.node.options.moves_per_second && !moves.contains(group_name))
    moves.emplace(group_name, std::make_shared<group_move>(
                                group_move{.name = group_name, .progress_ns = now_ns()}));
}

void placement_controller::schedule_moves() {
  constexpr uint64_t one_move = 1000;
  const auto& options = context_.node.options;
  auto& x = *leading_;
  x.allowance = x.allowance % one_move + options.moves_per_second * options.tick_ms;
  for (; x.allowance >= one_move && !x.needy.empty()
         && x.moves.size() < 2 * options.moves_per_second && now_ns() >= x.resume_ns;
       x.allowance -= one_move) {
    const auto next = x.needy.upper_bound(x.cursor);
    x.cursor = next == x.needy.end() ? "" : *next;
    if (next == x.needy.end())
      x.resume_ns = now_ns() + context_.timeouts_ns(1);
    else
      begin_move(*next);
  }
  for (const auto& [group_name, move] : x.moves) {
    wake_up_for(group_name);
    if (!move->obstacle.empty() && (x.obstacle.first.empty() || x.obstacle.first == group_name))
      x.obstacle = {group_name, "group '" + group_name + "': " + move->obstacle};
  }
  std::erase_if(x.moves, [](const auto& move) { return move.second->is_over; });
  if (!x.needy.contains(x.obstacle.first))
    x.obstacle = {};
}

void placement_controller::retire_nodes(const node_list& all) {
  const auto dead_ns = static_cast<int64_t>(context_.node.options.remove_dead_after_ms) * 1'000'000;
  const auto members = context_.reports.catalog_members();
  for (const auto& [id, node] : all.nodes) {
    const bool is_dead = dead_ns != 0 && silence_ns(id) > dead_ns;
    const bool never_came = node.is_expected() && silence_ns(id) > joining_ns_max;
    const bool is_emptied = node.state == node_state::draining && node.replicas == 0;
    if (node.state == node_state::leaving) {
      if (node.replicas == 0 && members && !members->is_voter(node_id{id}))
        tell_catalog({node_verb::retire, id});
    } else if (!all.stays(context_.self())) {
      continue;
    } else if (never_came || (is_dead && is_emptied)) {
      tell_catalog({node_verb::leave, id});
    } else if (is_dead && may_presume_dead(all, id)) {
      // Unlike a node that leaves, a drained one keeps the replicas that no other node can take.
      tell_catalog({node_verb::presume_dead, id});
    }
  }
  if (all.obstacle != leading_->obstacle.second)
    tell_catalog({.verb = node_verb::explain, .text = leading_->obstacle.second});
}

void placement_controller::tell_catalog(node_command x) {
  if (!std::exchange(is_telling_, true))
    command({std::move(x)}, [this](const auto&) { is_telling_ = false; });
}

void placement_controller::inspect_catalog() {
  if (std::exchange(is_changing_catalog_, true))
    return;
  const call request{std::string{directory_name}, context_.copy->status()->mark, inspection{}};
  ask<call_answer>(context_.rpc, rpc_request{context_.self(), request, context_.timeouts_ns(3)},
                   expecting<committed_members>([this](const result<committed_members>& x) {
                     is_changing_catalog_ = false;
                     if (leading_ && x && x->is_committed && x->now.is_leader && !x->now.is_joint)
                       change_catalog(x->now);
                   }));
}

void placement_controller::change_catalog(const group_members& now) {
  const auto all = context_.copy->all();
  observed_nodes known{.voters = voters_of(now)};
  for (const auto& [id, node] : all->nodes)
    if (is_alive(context_.peers, id)
        || (known.voters.contains(id) && silence_ns(id) < context_.timeouts_ns(10)))
      known.alive.insert(id);
  goal wanted{.voters = choose_catalog_voters(*all, known), .wants_addresses = true};
  for (const auto& [id, node] : all->nodes) {
    const bool is_member = std::ranges::contains(now.members, id, &member_info::node);
    if (!wanted.voters.contains(id) && (is_member || is_alive(context_.peers, id)))
      wanted.learners.insert(id);
  }
  for (const auto& x : now.members)
    if (all->find(x.node) == nullptr && !wanted.voters.contains(x.node))
      wanted.unwanted.insert(x.node);
  call request{std::string{directory_name}, context_.copy->status()->mark};
  const auto next = next_step(wanted, now, *all);
  if (const auto* change = std::get_if<change_members>(&next))
    request.what = *change;
  else if (const auto* transfer = std::get_if<transfer_leadership>(&next))
    request.what = *transfer;
  else
    return;
  is_changing_catalog_ = true;
  ask<call_answer>(context_.rpc, rpc_request{context_.self(), request, context_.timeouts_ns(3)},
                   expecting<outcome>([this](const result<outcome>& x) {
                     is_changing_catalog_ = false;
                     if (leading_ && x && x->kind == outcome_kind::committed)
                       inspect_catalog();
                   }));
}

void placement_controller::choose_transfers() {
  const auto& node = context_.node;
  const auto all = context_.copy->all();
  if (all->find(context_.self()) == nullptr || all->stays(context_.self())
      || context_.reports.board.led() == 0)
    return;
  // In the order in which the groups are moved, and ahead of that.
  const auto wanted = 1 + node.options.moves_per_second * node.options.tick_ms / 1000;
  std::vector<std::string> chosen;
  size_t looks = 4096;
  context_.reports.board.each_after(std::exchange(transfer_cursor_, {}),
                                    [&](const std::string& group_name, const group_gauge& gauge) {
                                      if (gauge.role == raft::role::leader)
                                        chosen.push_back(group_name);
                                      if (chosen.size() == wanted || --looks == 0)
                                        transfer_cursor_ = group_name;
                                      return transfer_cursor_.empty();
                                    });
  for (const auto& group_name : chosen)
    if (transfers_.insert(group_name).second)
      wake_up_for(group_name);
}

void placement_controller::transfer_leadership_of(const std::string& group_name) {
  const auto all = context_.copy->all();
  const auto group = context_.copy->find(group_name);
  if (!group || group->is_moving())
    return;
  std::vector<uint64_t> targets;
  for (const auto id : group->voters())
    if (all->stays(id) && is_alive(context_.peers, id))
      targets.push_back(id);
  if (targets.empty())
    return;
  const auto target =
    targets[rng::mix(group->revision + static_cast<uint64_t>(now_ns())) % targets.size()];
  ask<call_answer>(context_.rpc,
                   rpc_request{context_.self(),
                               {group_name, group->generation, transfer_leadership{target}},
                               context_.timeouts_ns(3)},
                   [](const auto&) {});
}

} // namespace caucus::cluster
