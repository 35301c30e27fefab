#include "apps/caucus/recovery/recovery_plan.hpp"

#include "actors/shards/shard_names.hpp"
#include "membership/quorum.hpp"

#include <algorithm>
#include <tuple>

namespace caucus_tool {

namespace {

using replica = survivor::replica;

bool has_entries(const replica& log) { return log.has_sound_log && log.last != 0; }

/// Orders replicas by generation, and then as Raft's voters do: by the last term, then by length.
bool is_older(const replica& log, const replica& other) {
  if (!log.can_serve() || !other.can_serve())
    return other.can_serve();
  if (log.is_superseded_by(other) || other.is_superseded_by(log))
    return log.is_superseded_by(other);
  return std::tie(log.last_term, log.last) < std::tie(other.last_term, other.last);
}

/// The newest surviving replica of a group.
struct best_replica {
  const survivor* holder = nullptr;
  replica newest{};
  uint64_t committed = 0; ///< The highest commit index that any survivor knows.
  bool is_damaged_somewhere = false;
};

std::map<std::string, best_replica> find_best_replicas(const std::vector<survivor>& survivors) {
  std::map<std::string, best_replica> found;
  for (const auto& node : survivors)
    for (const auto& [group, log] : node.groups) {
      auto& best = found[group];
      if (best.holder == nullptr || is_older(best.newest, log)) {
        if (best.newest.is_superseded_by(log))
          best.committed = 0;
        best.holder = &node;
        best.newest = log;
      }
      best.is_damaged_somewhere |= log.is_damaged();
      if (log.has_sound_log && !log.is_superseded_by(best.newest))
        best.committed = std::max(best.committed, log.committed);
    }
  return found;
}

/// A member counts only if it has data of the group, and hasn't lost its vote.
bool has_majority(const std::string& group, const replica& newest,
                  const std::vector<survivor>& survivors) {
  using caucus::membership::vote;
  const auto vote_of = [&](caucus::node_id id) {
    const auto can_vote = [&](const survivor& node) {
      const auto log = node.groups.find(group);
      return node.node == id.value() && log != node.groups.end() && has_entries(log->second)
             && log->second.has_vote && !log->second.is_superseded_by(newest);
    };
    return std::ranges::any_of(survivors, can_vote) ? vote::granted : vote::refused;
  };
  return tally_votes(*newest.members, vote_of) == caucus::membership::vote_result::won;
}

/// Computes what is lost if the cluster continues from `node` alone.
recovery_plan::choice evaluate_choice(const survivor& node,
                                      const std::map<std::string, best_replica>& best_replicas) {
  recovery_plan::choice choice;
  for (const auto& [group, best] : best_replicas) {
    const auto found = node.groups.find(group);
    const auto local = found == node.groups.end() ? replica{} : found->second;
    const bool has_none =
      found == node.groups.end() || (!local.can_serve() && best.is_damaged_somewhere);
    if (!has_none && !is_older(local, best.newest))
      continue;
    const auto kept = has_none || local.is_superseded_by(best.newest) ? 0 : local.last;
    const auto lost = best.committed > kept ? best.committed - kept : 0;
    choice.losses.push_back({group, local, best.newest, best.holder->node, lost});
    choice.committed_lost += lost;
  }
  return choice;
}

/// Among equal losses, a damaged log is better than an empty one: it shows that there was data.
auto cost_of(const recovery_plan::choice& choice) {
  const auto empty_logs =
    std::ranges::count_if(choice.losses, [](const auto& x) { return x.local.last == 0; });
  return std::tuple{choice.committed_lost, choice.losses.size(), empty_logs};
}

} // namespace

recovery_plan recovery_plan::of(const std::vector<survivor>& survivors) {
  recovery_plan plan;
  const auto best_replicas = find_best_replicas(survivors);
  std::set<std::string> present;
  for (const auto& [group, state] : best_replicas) {
    present.insert(group);
    if (state.newest.has_sound_log && state.newest.members) {
      ++plan.groups_with_known_members;
      plan.groups_without_majority += has_majority(group, state.newest, survivors) ? 0 : 1;
    }
  }
  plan.missing_shards = caucus::find_missing_shards(present);
  std::set<uint64_t> foundings;
  for (const auto& node : survivors) {
    plan.choices.push_back(evaluate_choice(node, best_replicas));
    foundings.insert(node.founding);
  }
  foundings.erase(0);
  plan.has_several_clusters = foundings.size() > 1;
  const auto best = std::ranges::min_element(plan.choices, {}, cost_of);
  plan.best = static_cast<size_t>(best - plan.choices.begin());
  return plan;
}

} // namespace caucus_tool
