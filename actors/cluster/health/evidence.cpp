#include "actors/cluster/health/evidence.hpp"

#include <algorithm>

namespace caucus::cluster {

void health_evidence::set_link(node_id node, const voter_state& link) {
  const auto [known, is_new] = hosts_.try_emplace(node);
  auto& x = known->second;
  changes_.is_everything |= is_new || x.link.problem != link.problem;
  x.link = link;
}

void health_evidence::add_page(node_id node, health_page page) {
  auto& known = hosts_[node];
  if (known.position.epoch != page.replicas.reached.epoch) {
    forget_replicas(node);
    set_link(node, {.problem = voter_problem::unresponsive}); // Until it has told everything.
  }
  known.position = page.replicas.reached;
  changes_.is_everything |= known.facts != page.host;
  known.facts = std::move(page.host);
  for (const auto* stuck : {&known.stuck, &page.stuck})
    for (const auto& handler : *stuck)
      changes_.groups.insert(handler.first);
  known.stuck = std::move(page.stuck);
  for (auto& [group, facts] : page.replicas.rows)
    set_replica(node, group, std::move(facts));
  if (!page.replicas.has_more)
    set_link(node, {});
}

void health_evidence::keep_only(const std::set<node_id>& nodes) {
  std::erase_if(hosts_, [&](const auto& known) {
    const bool goes = !nodes.contains(known.first);
    if (goes)
      forget_replicas(known.first);
    return goes;
  });
}

void health_evidence::forget_replicas(node_id node) {
  for (auto next = groups_.begin(); next != groups_.end();) {
    std::erase_if(next->second, [node](const auto& x) { return x.first == node; });
    next = next->second.empty() ? groups_.erase(next) : std::next(next);
  }
  changes_.is_everything = true;
}

void health_evidence::set_replica(node_id node, const std::string& group,
                                  std::optional<replica_facts> facts) {
  const auto known = groups_.try_emplace(group).first;
  auto& all = known->second;
  std::erase_if(all, [node](const auto& x) { return x.first == node; });
  if (facts) {
    all.reserve(all.size() + 1);
    all.emplace_back(node, *std::move(facts));
  } else if (all.empty()) {
    groups_.erase(known);
  }
  if (!changes_.is_everything)
    changes_.groups.insert(group);
}

const health_evidence::host& health_evidence::host_of(node_id node) const {
  static const host unknown;
  const auto found = hosts_.find(node);
  return found == hosts_.end() ? unknown : found->second;
}

const health_evidence::reports& health_evidence::reports_of(const std::string& group) const {
  static const reports none;
  const auto found = groups_.find(group);
  return found == groups_.end() ? none : found->second;
}

} // namespace caucus::cluster
