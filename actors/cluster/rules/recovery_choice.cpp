#include "actors/cluster/rules/recovery_choice.hpp"

namespace caucus::cluster {

result<recovery_plan> plan_recovery(recovery_plan plan) {
  const auto rank = [](const log_summary& x) { return std::pair{x.last_term, x.last}; };
  for (const auto& [id, log] : plan.replicas) {
    if (log.has_leader)
      return error{errc::invalid_change,
                   "it has a leader, says " + node_name(id)
                     + "; if a node has just died, try again in a few seconds"};
    if (log.last != 0 && (plan.survivor == 0 || rank(log) > rank(plan.replicas.at(plan.survivor))))
      plan.survivor = id;
  }
  if (plan.survivor == 0)
    return error{errc::invalid_change,
                 "no node that answers has a usable replica: the logs are empty or damaged, or "
                 "their snapshots can't be read; restore it from a backup"};
  const auto& newest = plan.replicas.at(plan.survivor);
  bool can_elect = true;
  for (const auto* voters : {&newest.voters, &newest.outgoing}) {
    size_t lost = 0;
    for (const auto id : *voters)
      if (!plan.replicas.contains(id) || !plan.replicas.at(id).has_vote) {
        plan.lost.insert(id);
        ++lost;
      }
    can_elect = can_elect && (voters->empty() || 2 * lost < voters->size());
  }
  if (can_elect && !newest.voters.empty())
    return error{errc::invalid_change,
                 "a majority of its voters has the data; they will elect a leader"};
  return plan;
}

} // namespace caucus::cluster
