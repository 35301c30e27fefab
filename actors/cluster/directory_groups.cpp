#include "actors/cluster/directory.hpp"
#include "actors/cluster/placement.hpp"

namespace caucus::cluster {

const group_record* directory::find(const std::string& name) const {
  const auto found = groups_.find(name);
  return found == groups_.end() ? nullptr : &found->second;
}

verdict directory::operator()(const group_command& x) {
  using enum group_verb;
  const auto* known = find(x.name);
  if (known == nullptr)
    return x.verb == begin || x.verb == restore
             ? this->begin(x)
             : verdict{errc::no_such_group, "the cluster has no group '" + x.name + "'"};
  if (x.verb == move || x.verb == settle)
    return this->move(x, *known);
  if (x.verb == erase)
    return put(x.name, std::nullopt);
  if (!is_placed(known->generation))
    return {errc::invalid_change, "the nodes' programs open the group '" + x.name + "' themselves"};
  auto group = *known;
  if (x.verb == begin)
    group.state = group_state::open;
  else if (x.verb == close || (x.verb == release && group.state == group_state::held))
    group.state = group_state::closed;
  else if (x.verb == hold && group.state == group_state::closed)
    group.state = group_state::held;
  return group.state == known->state ? done(group.generation) : put(x.name, std::move(group));
}

verdict directory::begin(const group_command& x) {
  auto chosen = choose_founders(all_, x);
  if (!chosen)
    return {chosen.reason().code, chosen.reason().what};
  const auto since = revision_ + 1;
  group_record group{.generation = x.mark + since,
                     .replicas = replicas_of(x),
                     .founders = *std::move(chosen),
                     .settings = x.settings};
  const auto leader = static_cast<ptrdiff_t>(rng::mix(since) % group.founders.size());
  std::rotate(group.founders.begin(), group.founders.begin() + leader, group.founders.end());
  for (const auto node : group.founders)
    group.places.push_back({node, since});
  return put(x.name, std::move(group));
}

verdict directory::move(const group_command& x, group_record group) {
  const bool is_over = x.verb == group_verb::settle;
  if (group.revision != x.revision || (is_over ? !group.is_moving() : x.nodes.empty()))
    return {errc::configuration_mismatch, "the group has changed meanwhile"};
  if (is_over) {
    std::erase_if(group.places, [&](const place& at) {
      return !group.wanted.contains(at.node) && !x.nodes.contains(at.node);
    });
    for (auto& at : group.places)
      at.is_arriving = false;
    group.wanted.clear();
    group.configuration = x.configuration;
    return put(x.name, std::move(group));
  }
  for (const auto node : x.nodes) {
    if (group.on(node) != nullptr)
      continue;
    if (!all_.stays(node))
      return {errc::configuration_mismatch, node_name(node) + " takes no replicas"};
    group.places.push_back({.node = node, .since = revision_ + 1, .is_arriving = true});
  }
  group.wanted = x.nodes;
  return put(x.name, std::move(group));
}

verdict directory::operator()(const member_reports& x) {
  for (const auto& group : x.groups)
    take(group, x.addresses);
  return done();
}

void directory::take(const member_report& x, const address_book& addresses) {
  const auto* known = find(x.name);
  if (!is_news(known, x.generation, x.configuration) || (known != nullptr && known->is_moving()))
    return;
  auto group = known != nullptr ? *known : group_record{.generation = x.generation};
  group.configuration = x.configuration;
  if (is_placed(x.generation)) {
    if (x.voters != group.voters()
        || !x.learners.empty()) // Behind the directory's back: it is undone.
      group.wanted = group.voters();
    put(x.name, std::move(group));
    return;
  }
  if (x.voters != group.voters())
    group.replicas = x.voters.size();
  const auto before = std::exchange(group.places, {});
  for (const auto* nodes : {&x.voters, &x.learners})
    for (const auto node : *nodes) {
      enroll(node, addresses.contains(node) ? addresses.at(node) : "");
      group.places.push_back({.node = node, .is_learner = nodes == &x.learners});
    }
  put(x.name, std::move(group));
  for (const auto& at : before)
    if (const auto* node = all_.find(at.node); node != nullptr && node->replicas == 0
                                               && node->stays() && !node->has_joined
                                               && node->kinds.empty())
      all_.nodes.erase(at.node);
}

verdict directory::put(const std::string& name, std::optional<group_record> group) {
  recent_.insert_or_assign(++revision_, name);
  if (recent_.size() > recent_max) {
    forgotten_ = recent_.begin()->first;
    recent_.erase(forgotten_);
  }
  if (const auto* before = find(name))
    count(*before, -1);
  if (!group) {
    groups_.erase(name);
    return done();
  }
  group->revision = revision_;
  count(*group, 1);
  groups_.insert_or_assign(name, *group);
  return done(group->generation);
}

void directory::count(const group_record& group, int sign) {
  const auto one = static_cast<uint64_t>(sign);
  all_.moving += group.is_moving() ? one : 0;
  for (const auto& at : group.places)
    if (const auto node = all_.nodes.find(at.node); node != all_.nodes.end()) {
      node->second.replicas += one;
      node->second.learners += at.is_learner ? one : 0;
    }
}

changes directory::operator()(const changes_query& x) const {
  constexpr size_t groups_max = 1024;
  changes found{.revision = revision_, .all = all_};
  if (x.after_name) {
    auto next = groups_.lower_bound(*x.after_name + '\0');
    for (; next != groups_.end() && found.groups.size() < groups_max; ++next)
      found.groups.emplace_back(next->first, next->second);
    found.has_more = next != groups_.end();
    return found;
  }
  found.are_forgotten = x.after_revision < forgotten_;
  if (found.are_forgotten)
    return found;
  auto next = recent_.lower_bound(x.after_revision + 1);
  for (; next != recent_.end() && found.groups.size() < groups_max; ++next) {
    const auto* group = find(next->second);
    found.groups.emplace_back(next->second,
                              group != nullptr ? std::optional{*group} : std::nullopt);
  }
  found.has_more = next != recent_.end();
  if (found.has_more)
    found.revision = next->first - 1;
  return found;
}

} // namespace caucus::cluster
