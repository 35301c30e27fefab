#include "actors/cluster/rules/placement.hpp"

#include <tuple>

namespace caucus::cluster {

namespace {

constexpr uint64_t usual_replicas = 3;

bool takes(const node_record& node, const std::string& kind) {
  return node.state == node_state::active && node.kinds.contains(kind);
}

void sort_by_load(const node_list& all, std::vector<uint64_t>& nodes) {
  std::stable_sort(nodes.begin(), nodes.end(), [&](uint64_t a, uint64_t b) {
    return all.find(a)->replicas < all.find(b)->replicas;
  });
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
  for (const auto& [id, node] : all.nodes) {
    staying += node.stays() && !node.is_expected() ? 1 : 0;
    if ((is_restored || takes(node, kind)) && !begun.nodes.contains(id))
      others.push_back(id);
  }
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
  others.resize(needed);
  return others;
}

result<std::vector<uint64_t>> choose_own_founders(const node_list& all) {
  std::vector<uint64_t> chosen;
  size_t first_nodes = 0;
  size_t unheard = 0;
  for (const auto& [id, node] : all.nodes) {
    if (!node.has_joined && !all.is_gone(id)) {
      ++first_nodes;
      unheard += node.storage.id == 0 ? 1 : 0;
    }
    const bool only_learns = node.learners != 0 && node.learners == node.replicas;
    if (node.stays() && !node.is_expected() && !only_learns)
      chosen.push_back(id);
  }
  // A node that hasn't announced its storage may have begun the group with the cluster's founders.
  // That does no harm if they are the ones chosen here, and most of them haven't.
  const bool are_first_nodes = chosen.size() == first_nodes && all.highest_id == first_nodes;
  if (chosen.empty() || (are_first_nodes ? 2 * unheard >= first_nodes : unheard != 0))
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
    if (group.on(id) == nullptr && !node.storage.is_full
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
  return group.is_moving()
         || (voters != 0 && voters < group.replicas && !candidates_for(all, name, group).empty());
}

node_set choose_voters(const node_list& all, const group_record& group, const observed_nodes& now) {
  node_set chosen;
  const auto take_places = [&](const auto& fits) {
    for (const auto& at : group.places)
      if (chosen.size() < group.replicas && !at.is_learner && fits(at))
        chosen.insert(at.node);
  };
  const auto votes = [&](const place& at) { return now.voters.contains(at.node); };
  take_places([&](const place& at) { return all.stays(at.node) && !at.is_arriving; });
  take_places([&](const place& at) { return all.stays(at.node) && votes(at); });
  const auto can_catch_up = [&](const place& at) {
    return all.stays(at.node) && now.alive.contains(at.node) && !all.find(at.node)->storage.is_full;
  };
  take_places([&](const place& at) { return can_catch_up(at) && group.wanted.contains(at.node); });
  take_places(can_catch_up);
  for (const auto id : now.candidates)
    if (chosen.size() < group.replicas && now.alive.contains(id))
      chosen.insert(id);
  take_places([&](const place& at) {
    const auto* node = all.find(at.node);
    return votes(at) && node != nullptr && node->state == node_state::draining;
  });
  const auto is_away = [&](uint64_t id) { return all.stays(id) && !chosen.contains(id); };
  const auto is_full = [](const auto& x) { return x.second.stays() && x.second.storage.is_full; };
  if (chosen.empty() || std::any_of(all.nodes.begin(), all.nodes.end(), is_full)
      || std::any_of(now.candidates.begin(), now.candidates.end(), is_away)
      || std::any_of(group.places.begin(), group.places.end(),
                     [&](const place& at) { return at.is_arriving && is_away(at.node); }))
    take_places(votes);
  return chosen;
}

node_set choose_catalog_voters(const node_list& all, const observed_nodes& now) {
  std::vector<std::tuple<bool, bool, bool, uint64_t>> ranked;
  for (const auto& [id, node] : all.nodes) {
    const bool only_learns =
      node.kinds.empty() && node.learners != 0 && node.learners == node.replicas;
    const bool is_ready = node.state != node_state::joining && now.alive.contains(id);
    if (node.state != node_state::leaving && !only_learns && (now.voters.contains(id) || is_ready))
      ranked.emplace_back(!now.alive.contains(id), !node.stays() || node.storage.is_full,
                          !now.voters.contains(id), id);
  }
  std::sort(ranked.begin(), ranked.end());
  node_set chosen;
  for (const auto& [is_away, drains, is_new, id] : ranked)
    if (chosen.size() < (is_away || drains ? usual_replicas : catalog_voters_max))
      chosen.insert(id);
  return chosen.empty() ? now.voters : chosen;
}

} // namespace caucus::cluster
