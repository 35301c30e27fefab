#include "actors/cluster/rules/balance.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>

namespace caucus::cluster {

namespace {

/// Nodes whose loads differ by less than a twentieth count as even.
constexpr uint64_t tolerated_fraction = 20;
constexpr uint64_t replica_gap_min = 2;
/// So the few groups of a small program stay with the leaders that an operator has given them.
constexpr uint64_t leader_gap_min = 3;

/// The groups' numbers in an order of which each part has some of each kind.
std::vector<uint32_t> mixed_order(size_t count) {
  constexpr double golden_section = 0.618034;
  auto stride = static_cast<size_t>(static_cast<double>(count) * golden_section) + 1;
  while (count != 0 && std::gcd(stride, count) != 1)
    ++stride;
  std::vector<uint32_t> order(count);
  for (size_t i = 0; i < count; ++i)
    order[i] = static_cast<uint32_t>(i * stride % count);
  return order;
}

/// Moves units of load from the heaviest nodes to the lightest ones that can take them.
class balance_planner {
public:
  explicit balance_planner(const balance_view& view)
    : loads(view.nodes.size()),
      movable(view.nodes.size()),
      is_target(view.nodes.size()),
      is_planned(view.groups.size()),
      next_(view.nodes.size() * view.nodes.size()) {}

  void plan(const balance_step& x) {
    --loads[x.from];
    ++loads[x.to];
    is_planned[x.group] = true;
    steps.push_back(x);
  }

  /// Adds nothing unless one step would close a gap beyond the tolerance.
  template <class Allows>
  void level(uint64_t gap_min, const Allows& allows) {
    const auto steps_before = steps.size();
    bool is_worthwhile = false;
    for (auto from = heaviest(); from != no_node; from = heaviest()) {
      const auto to = lightest_for(from);
      if (to == no_node) {
        movable[from].clear();
        continue;
      }
      auto& next = next_[from * loads.size() + to];
      const auto& groups = movable[from];
      while (next < groups.size() && (is_planned[groups[next]] || !allows(groups[next], from, to)))
        ++next;
      if (next == groups.size())
        continue;
      const auto gap = loads[from] - loads[to];
      is_worthwhile |= gap >= gap_min && gap > loads[from] / tolerated_fraction;
      plan({groups[next], from, to});
    }
    if (!is_worthwhile)
      steps.resize(steps_before);
  }

  std::vector<uint64_t> loads;
  std::vector<std::vector<uint32_t>> movable; ///< By node, in the order of preference.
  std::vector<char> is_target;
  std::vector<bool> is_planned;
  std::vector<balance_step> steps;

private:
  [[nodiscard]] node_number heaviest() const {
    auto found = no_node;
    for (size_t x = 0; x < loads.size(); ++x)
      if (!movable[x].empty() && (found == no_node || loads[x] > loads[found]))
        found = static_cast<node_number>(x);
    return found;
  }
  [[nodiscard]] node_number lightest_for(node_number from) const {
    auto found = no_node;
    auto least = loads[from] - std::min<uint64_t>(loads[from], 1);
    for (size_t x = 0; x < loads.size(); ++x)
      if (loads[x] < least && is_target[x] != 0
          && next_[from * loads.size() + x] < movable[from].size()) {
        found = static_cast<node_number>(x);
        least = loads[x];
      }
    return found;
  }

  /// For each pair of nodes, how many of the first one's groups can't go to the second.
  std::vector<size_t> next_;
};

/// The group's voters in the zone of `node`, other than `leaving`.
size_t share_of_zone(const balance_view& view, const balance_group& group, node_number node,
                     node_number leaving) {
  size_t count = 0;
  for (const auto x : group.voters)
    count += x != leaving && view.nodes[x].zone == view.nodes[node].zone ? 1 : 0;
  return count;
}

bool can_take(const balance_view& view, const balance_group& group, node_number node) {
  const auto& x = view.nodes[node];
  return x.is_available && x.has_room && x.offers[group.kind]
         && !std::ranges::contains(group.voters, node);
}

bool can_move(const balance_view& view, const balance_group& group) {
  return group.may_move && std::ranges::all_of(group.voters, [&](node_number x) {
           return view.nodes[x].is_available;
         });
}

/// Plans a move from the group's most crowded zone to its emptiest, if that spreads it better.
void spread_over_zones(const balance_view& view, uint32_t number, balance_planner& plan) {
  const auto& group = view.groups[number];
  balance_step step{number, no_node, no_node, true};
  std::tuple<size_t, uint64_t> most{0, 0};
  for (const auto x : group.voters)
    if (const std::tuple rank{share_of_zone(view, group, x, x), plan.loads[x]};
        std::get<0>(rank) != 0 && rank > most && !std::ranges::contains(group.chosen, x)) {
      most = rank;
      step.from = x;
    }
  std::tuple<size_t, uint64_t> least{std::get<0>(most), 0};
  for (size_t i = 0; i < view.nodes.size() && step.from != no_node; ++i) {
    const auto x = static_cast<node_number>(i);
    if (const std::tuple rank{share_of_zone(view, group, x, step.from), plan.loads[x]};
        rank < least && can_take(view, group, x)) {
      least = rank;
      step.to = x;
    }
  }
  if (step.to != no_node)
    plan.plan(step);
}

} // namespace

std::vector<balance_step> plan_replicas(const balance_view& now) {
  balance_planner plan{now};
  for (size_t x = 0; x < now.nodes.size(); ++x)
    plan.is_target[x] = static_cast<char>(now.nodes[x].is_available && now.nodes[x].has_room);
  for (const auto& group : now.groups)
    for (const auto x : group.voters)
      ++plan.loads[x];
  auto order = mixed_order(now.groups.size());
  std::erase_if(order, [&](uint32_t number) { return !can_move(now, now.groups[number]); });
  for (const auto number : order)
    spread_over_zones(now, number, plan);
  // Followers first: they move without an election, and leave the leaders as even as they are.
  for (const bool leads : {false, true})
    for (const auto number : order)
      for (const auto& group = now.groups[number]; const auto x : group.voters)
        if ((x == group.leader) == leads && !std::ranges::contains(group.chosen, x))
          plan.movable[x].push_back(number);
  plan.level(replica_gap_min, [&](uint32_t number, node_number from, node_number to) {
    const auto& group = now.groups[number];
    return share_of_zone(now, group, to, from) <= share_of_zone(now, group, from, from)
           && can_take(now, group, to);
  });
  return std::move(plan.steps);
}

std::vector<balance_step> plan_leaders(const balance_view& now) {
  balance_planner plan{now};
  for (size_t x = 0; x < now.nodes.size(); ++x)
    plan.is_target[x] = static_cast<char>(now.nodes[x].is_available && now.nodes[x].has_room
                                          && now.nodes[x].priority != 0);
  for (const auto number : mixed_order(now.groups.size())) {
    const auto& group = now.groups[number];
    if (group.leader == no_node)
      continue;
    ++plan.loads[group.leader];
    if (group.may_transfer && now.nodes[group.leader].is_available)
      plan.movable[group.leader].push_back(number);
  }
  plan.level(leader_gap_min, [&](uint32_t number, node_number, node_number to) {
    const auto& voters = now.groups[number].voters;
    return std::ranges::contains(voters, to) && std::ranges::none_of(voters, [&](node_number x) {
             return now.nodes[x].priority > now.nodes[to].priority;
           });
  });
  return std::move(plan.steps);
}

} // namespace caucus::cluster
