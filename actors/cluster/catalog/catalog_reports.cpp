// What the catalog learns from the nodes about their groups and replicas.

#include "actors/cluster/catalog/catalog.hpp"

#include <utility>

namespace caucus::cluster {

verdict catalog::operator()(const member_reports& x) {
  for (const auto& group : x.groups)
    take(group, x.addresses);
  return done();
}

void catalog::take(const member_report& x, const address_book& addresses) {
  const auto* known = find(x.name);
  const bool is_trusted = known != nullptr && !known->history.is_unverified;
  if (!is_news(all_, known, x.generation, x.configuration) || (is_trusted && known->is_moving()))
    return;
  auto group = known != nullptr && known->generation == x.generation
                 ? *known
                 : group_record{.generation = x.generation};
  group.configuration = x.configuration;
  if (!is_placed(x.generation) || !is_trusted)
    return replace_places(x, addresses, std::move(group));
  // The members were changed behind the catalog's back: a move undoes that.
  if (x.voters != group.voters() || !x.learners.empty())
    group.wanted = group.voters();
  put(x.name, std::move(group));
}

void catalog::replace_places(const member_report& x, const address_book& addresses,
                             group_record group) {
  const bool is_adopted = is_placed(x.generation);
  if (is_adopted ? group.replicas == 0 : x.voters != group.voters())
    group.replicas = x.voters.size();
  const auto before = group;
  group.places.clear();
  group.wanted.clear();
  group.history.is_unverified = false;
  for (const auto* nodes : {&x.voters, &x.learners})
    for (const auto node : *nodes) {
      enroll(node, addresses.contains(node) ? addresses.at(node) : "");
      const auto* was = before.on(node);
      group.places.push_back({.node = node, .is_learner = !is_adopted && nodes == &x.learners});
      if (is_adopted)
        group.places.back().since = was != nullptr ? was->since : revision_ + 1;
    }
  if (group.history.phase == group_phase::founding) // Only a leader can have changed the members.
    group.history = {.founded_at = revision_ + 1};
  put(x.name, std::move(group));
  for (const auto& at : before.places)
    if (const auto* node = all_.find(at.node); node != nullptr && node->replicas == 0
                                               && node->stays() && !node->has_joined
                                               && node->kinds.empty())
      all_.nodes.erase(at.node);
}

verdict catalog::operator()(const replica_reports& x) {
  if (const auto* node = all_.find(x.node); node != nullptr && node->storage.id == x.storage)
    for (const auto& replica : x.replicas)
      take(replica, x.node);
  return done();
}

void catalog::take(const replica_report& x, uint64_t node) {
  const auto* known = find(x.name);
  const auto* at = known != nullptr ? known->on(node) : nullptr;
  if (at == nullptr || known->incarnation() != x.incarnation || at->since != x.since)
    return;
  const bool is_drop =
    x.state == replica_state::dropped || x.state == replica_state::dropped_as_voter;
  if (is_drop != (known->state == group_state::deleting) || at->state == x.state)
    return;
  auto group = *known;
  if (x.state != replica_state::leading) {
    group.places[static_cast<size_t>(at - known->places.data())].state = x.state;
  } else if (std::exchange(group.history.phase, group_phase::running) == group_phase::running) {
    return;
  } else {
    group.history.founded_at = revision_ + 1;
  }
  put(x.name, std::move(group));
}

} // namespace caucus::cluster
