#include "actors/cluster/rules/placement.hpp"

#include "actors/cluster/rules/zones.hpp"
#include "base/ids.hpp"
#include "base/rng.hpp"

#include <tuple>

namespace caucus::cluster {

namespace {

constexpr uint64_t usual_replicas = 3;

bool takes(const node_record& node, const std::string& kind) {
  return node.state == node_state::active && node.kinds.contains(kind);
}

void sort_by_load(const node_list& all, std::vector<uint64_t>& nodes) {
  std::ranges::stable_sort(nodes, {}, [&](uint64_t id) { return all.find(id)->replicas; });
}

/// Moves nodes from `pool` into `chosen` until that has `count`, each time the one of lowest rank.
template <class Rank>
void take_best(node_set& chosen, uint64_t count, std::vector<uint64_t> pool, const Rank& rank) {
  std::erase_if(pool, [&](uint64_t id) { return chosen.contains(id); });
  while (chosen.size() < count && !pool.empty()) {
    const auto best = std::ranges::min_element(pool, {}, rank);
    chosen.insert(*best);
    pool.erase(best);
  }
}

/// From format 3 on, founders spread over the zones. Nodes of equal load are drawn by lot, so that
/// all nodes share the work of one that fails.
std::vector<uint64_t> spread_founders(const node_list& all, const group_command& begun,
                                      std::vector<uint64_t> pool, uint64_t count) {
  auto chosen = begun.nodes;
  const auto lot = hash_group(begun.name, 0).value();
  take_best(chosen, count, std::move(pool), [&](uint64_t id) {
    const auto& node = *all.find(id);
    return std::tuple{node.storage.is_full,
                      !node.has_room(),
                      begun.silent.contains(id),
                      zone_neighbours(all, chosen, id),
                      node.replicas,
                      node.replicas == 0 ? id : rng::mix(lot + id)};
  });
  return {chosen.begin(), chosen.end()};
}

bool can_catch_up(const node_list& all, const observed_nodes& now, uint64_t id) {
  return all.stays(id) && now.alive.contains(id) && all.find(id)->has_room()
         && !now.unfit.contains(id);
}

bool is_healthy(const observed_nodes& now, const place& at) {
  return now.alive.contains(at.node) && at.state == replica_state::intact;
}

/// The nodes that the user has chosen, as far as they have a replica or can get one.
std::vector<uint64_t> available_choices(const node_list& all, const group_record& group,
                                        const observed_nodes& now) {
  std::vector<uint64_t> found;
  for (const auto id : group.chosen) {
    const auto* at = group.on(id);
    const bool has_replica = at != nullptr && (!at->is_arriving || now.voters.contains(id));
    const bool may_get_one = at != nullptr || std::ranges::count(now.candidates, id) != 0;
    if (has_replica ? all.stays(id) : may_get_one && can_catch_up(all, now, id))
      found.push_back(id);
  }
  return found;
}

/// Whether the move that is under way still leads to a group that has all that it should have.
bool is_move_sound(const node_list& all, const group_record& group, const observed_nodes& now) {
  const auto is_fit = [&](uint64_t id) {
    const auto* at = group.on(id);
    return at != nullptr && all.stays(id) && is_healthy(now, *at)
           && (now.voters.contains(id) || can_catch_up(all, now, id));
  };
  return group.wanted.size() == group.replicas && std::ranges::all_of(group.wanted, is_fit)
         && std::ranges::includes(group.wanted, available_choices(all, group, now));
}

/// The replicas that a group keeps of those that it has, with the user's choices.
node_set keep_best(const node_list& all, const group_record& group, const observed_nodes& now) {
  node_set chosen;
  take_best(chosen, group.replicas, available_choices(all, group, now), std::identity{});
  std::vector<uint64_t> present;
  for (const auto& at : group.places)
    if (!at.is_learner && all.stays(at.node) && (!at.is_arriving || now.voters.contains(at.node)))
      present.push_back(at.node);
  take_best(chosen, group.replicas, std::move(present), [&](uint64_t id) {
    return std::tuple{!now.voters.contains(id), !is_healthy(now, *group.on(id)),
                      zone_neighbours(all, chosen, id), !group.wanted.contains(id),
                      all.find(id)->replicas};
  });
  return chosen;
}

} // namespace

uint64_t replicas_of(const group_command& begun) {
  if (begun.replicas == 0 && begun.nodes.empty())
    return usual_replicas;
  return std::max<uint64_t>(begun.replicas, begun.nodes.size());
}

result<std::vector<uint64_t>> choose_founders(const node_list& all, const group_command& begun) {
  const auto kind = kind_of(begun.name);
  const bool is_restored = begun.verb == group_verb::restore; // Before any node runs.
  for (const auto id : begun.nodes) {
    if (!all.stays(id))
      return error{errc::invalid_change, all.find(id) == nullptr
                                           ? "the cluster has no " + node_name(id)
                                           : node_name(id) + " is being drained"};
    if (!takes(*all.find(id), kind))
      return error{errc::change_too_early,
                   "the program of " + node_name(id) + " doesn't offer the kind '" + kind + "'"};
  }
  std::vector<uint64_t> others;
  uint64_t staying = 0;
  uint64_t never_run = 0;
  for (const auto& [id, node] : all.nodes) {
    if (node.stays() && !node.is_expected()) {
      ++staying;
      never_run += node.state == node_state::joining && begun.silent.contains(id) ? 1 : 0;
    }
    if ((is_restored || takes(node, kind)) && !begun.nodes.contains(id))
      others.push_back(id);
  }
  if (begun.omits_unheard && 2 * never_run < staying) // The group grows when they come.
    staying -= never_run;
  sort_by_load(all, others);
  std::stable_partition(others.begin(), others.end(),
                        [&](uint64_t id) { return !begun.silent.contains(id); });
  std::stable_partition(others.begin(), others.end(),
                        [&](uint64_t id) { return !all.find(id)->storage.is_full; });
  others.insert(others.begin(), begun.nodes.begin(), begun.nodes.end());
  const bool may_be_fewer = is_restored || begun.replicas == 0;
  const auto needed =
    may_be_fewer ? std::clamp<uint64_t>(staying, 1, replicas_of(begun)) : replicas_of(begun);
  if (others.size() < needed)
    return error{errc::change_too_early,
                 "group '" + begun.name + "' needs " + std::to_string(needed)
                   + " active nodes that offer the kind '" + kind + "', and the cluster has "
                   + std::to_string(others.size()) + " (caucus nodes lists the kinds)"};
  if (all.format >= 3)
    return spread_founders(all, begun, std::move(others), needed);
  others.resize(needed);
  return others;
}

result<std::vector<uint64_t>> choose_own_founders(const node_list& all) {
  std::vector<uint64_t> chosen;
  size_t first_nodes = 0;
  size_t unannounced = 0;
  for (const auto& [id, node] : all.nodes) {
    if (!node.has_joined && !all.is_gone(id)) {
      ++first_nodes;
      unannounced += node.storage.id == 0 ? 1 : 0;
    }
    const bool only_learns = node.learners != 0 && node.learners == node.replicas;
    if (node.stays() && !node.is_expected() && !only_learns)
      chosen.push_back(id);
  }
  // A node that hasn't announced its storage may have begun the group with the cluster's founders.
  // That does no harm if they are the ones chosen here, and most of them haven't.
  const bool are_first_nodes = chosen.size() == first_nodes && all.highest_id == first_nodes;
  if (chosen.empty() || (are_first_nodes ? 2 * unannounced >= first_nodes : unannounced != 0))
    return error{errc::change_too_early, "not all nodes have reported their groups yet"};
  return chosen;
}

bool may_presume_dead(const node_list& all, uint64_t node) {
  const auto staying = std::count_if(all.nodes.begin(), all.nodes.end(), [node](const auto& x) {
    return x.first != node && x.second.state == node_state::active;
  });
  return all.stays(node) && static_cast<uint64_t>(staying) >= usual_replicas;
}

std::vector<uint64_t> candidates_for(const node_list& all, const std::string& name,
                                     const group_record& group) {
  const auto kind = kind_of(name);
  std::vector<uint64_t> found;
  for (const auto& [id, node] : all.nodes)
    if (group.on(id) == nullptr && node.has_room()
        && (is_placed(group.generation) ? takes(node, kind) : node.state == node_state::active))
      found.push_back(id);
  sort_by_load(all, found);
  return found;
}

bool needs_care(const node_list& all, const std::string& name, const group_record& group) {
  if (group.state == group_state::deleting || group.history.phase == group_phase::importing
      || group.history.phase == group_phase::recovering)
    return false;
  uint64_t voters = 0;
  for (const auto& at : group.places) {
    if (!all.stays(at.node))
      return true;
    voters += at.is_learner ? 0 : 1;
  }
  if (group.is_moving() || (is_placed(group.generation) && voters > group.replicas))
    return true;
  const auto is_lacking = [&](uint64_t id) { return group.on(id) == nullptr; };
  if (voters == 0 || (voters == group.replicas && std::ranges::none_of(group.chosen, is_lacking)))
    return false;
  return std::ranges::any_of(candidates_for(all, name, group), [&](uint64_t id) {
    return voters < group.replicas || group.chosen.contains(id);
  });
}

node_set choose_voters(const node_list& all, const group_record& group, const observed_nodes& now) {
  if (group.is_moving() && is_move_sound(all, group, now))
    return group.wanted;
  auto chosen = keep_best(all, group, now);
  const auto take_places = [&](const auto& fits) {
    for (const auto& at : group.places)
      if (chosen.size() < group.replicas && !at.is_learner && fits(at))
        chosen.insert(at.node);
  };
  const auto votes = [&](const place& at) { return now.voters.contains(at.node); };
  const auto may_arrive = [&](const place& at) { return can_catch_up(all, now, at.node); };
  take_places([&](const place& at) { return may_arrive(at) && group.wanted.contains(at.node); });
  take_places(may_arrive);
  auto candidates = now.candidates;
  std::erase_if(candidates, [&](uint64_t id) { return !now.alive.contains(id); });
  take_best(chosen, group.replicas, std::move(candidates),
            [&](uint64_t id) { return zone_neighbours(all, chosen, id); });
  take_places([&](const place& at) {
    const auto* node = all.find(at.node);
    return votes(at) && node != nullptr && node->state == node_state::draining;
  });
  const auto is_away = [&](uint64_t id) { return all.stays(id) && !chosen.contains(id); };
  const auto is_full = [](const auto& x) { return x.second.stays() && !x.second.has_room(); };
  if (chosen.empty() || std::any_of(all.nodes.begin(), all.nodes.end(), is_full)
      || std::any_of(now.candidates.begin(), now.candidates.end(), is_away)
      || std::any_of(group.places.begin(), group.places.end(),
                     [&](const place& at) { return at.is_arriving && is_away(at.node); }))
    take_places(votes);
  return chosen;
}

node_set choose_catalog_voters(const node_list& all, const observed_nodes& now) {
  std::vector<uint64_t> good;
  std::vector<uint64_t> others;
  const auto is_unsuited = [&](uint64_t id) {
    return !all.stays(id) || all.find(id)->storage.is_full;
  };
  for (const auto& [id, node] : all.nodes) {
    const bool only_learns =
      node.kinds.empty() && node.learners != 0 && node.learners == node.replicas;
    const bool is_ready = node.state != node_state::joining && now.alive.contains(id);
    if (node.state != node_state::leaving && !only_learns && (now.voters.contains(id) || is_ready))
      (now.alive.contains(id) && !is_unsuited(id) ? good : others).push_back(id);
  }
  node_set chosen;
  const auto rank = [&](uint64_t id) {
    return std::tuple{!now.alive.contains(id), is_unsuited(id), zone_neighbours(all, chosen, id),
                      !now.voters.contains(id)};
  };
  take_best(chosen, usual_replicas, good, rank);
  const auto fewest = chosen;
  take_best(chosen, catalog_voters_max, good, rank);
  // Three voters in three zones outlast the loss of any zone, and four don't.
  if (!critical_zone(all, chosen).empty() && critical_zone(all, fewest).empty())
    chosen = fewest;
  take_best(chosen, usual_replicas, others, rank);
  return chosen.empty() ? now.voters : chosen;
}

} // namespace caucus::cluster
