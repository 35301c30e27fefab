#include "actors/cluster/catalog/catalog.hpp"
#include "actors/cluster/rules/group_health.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/shards/shard_names.hpp"

namespace caucus::cluster {

const group_record* catalog::find(const std::string& name) const {
  const auto found = groups_.find(name);
  return found == groups_.end() ? nullptr : &found->second;
}

verdict catalog::operator()(const group_command& x) {
  using enum group_verb;
  if (x.verb == begin_shards)
    return this->begin_shards(x);
  if (x.verb == configure && kind_of(x.name) == x.name)
    return configure_kind(x);
  const auto* known = find(x.name);
  if (known != nullptr && known->state == group_state::deleting && x.verb != erase)
    return {x.verb == begin || x.verb == import ? errc::change_too_early : errc::no_such_group,
            describe_deletion(all_, x.name, *known)};
  if (x.verb == import)
    return this->import(x, known);
  if (x.verb == record)
    return known != nullptr ? done(known->incarnation()) : this->record(x);
  if (known == nullptr && x.verb == restore_as_lost)
    return put(x.name, group_record{.generation = x.mark + revision_ + 1,
                                    .replicas = x.replicas,
                                    .settings = x.settings});
  if (known == nullptr)
    return x.verb == begin || x.verb == restore
             ? this->begin(x)
             : verdict{errc::no_such_group, "the cluster has no group '" + x.name + "'"};
  if (x.verb == move || x.verb == settle)
    return this->move(x, *known);
  if (x.verb == erase && x.revision != 0 && x.revision != revision_of(known->generation))
    return {errc::change_too_early, "group '" + x.name + "' was begun again meanwhile"};
  if (x.verb == erase)
    return this->erase(x.name, *known);
  if (!is_placed(known->generation))
    return {errc::invalid_change, "the nodes' programs open the group '" + x.name + "' themselves"};
  if (x.verb == note_voters)
    return this->note_voters(x, *known);
  if (x.verb == configure)
    return this->configure(x, *known);
  if (x.verb == recover)
    return this->recover(x, *known);
  auto group = *known;
  if (x.verb == begin)
    group.state = group_state::open;
  else if (x.verb == close || (x.verb == release && group.state == group_state::held))
    group.state = group_state::closed;
  else if (x.verb == hold && group.state == group_state::closed)
    group.state = group_state::held;
  return group.state == known->state ? done(group.incarnation()) : put(x.name, std::move(group));
}

verdict catalog::begin(const group_command& x) {
  auto wish = x;
  auto replicas = replicas_of(x);
  if (const auto defaults = all_.kind_defaults.find(kind_of(x.name));
      defaults != all_.kind_defaults.end()) {
    wish.settings.insert(defaults->second.settings.begin(), defaults->second.settings.end());
    if (x.replicas == 0 && x.nodes.empty() && defaults->second.replicas != 0) {
      // More than the usual number are added later, so a small cluster can begin the group too.
      wish.replicas = defaults->second.replicas < replicas ? defaults->second.replicas : 0;
      replicas = defaults->second.replicas;
    }
  }
  auto founders = choose_founders(all_, wish);
  if (!founders)
    return {founders.reason().code, founders.reason().what};
  return found(x.name,
               {.generation = x.mark + revision_ + 1,
                .replicas = replicas,
                .founders = *std::move(founders),
                .settings = std::move(wish.settings),
                .chosen = all_.format >= 3 ? x.nodes : node_set{}},
               group_phase::founding);
}

verdict catalog::begin_shards(const group_command& x) {
  const auto kind = kind_of(x.name);
  const auto first = parse_shard_name(x.name);
  if (!first)
    return {errc::invalid_change, "'" + x.name + "' isn't the name of a shard"};
  if (const auto other = groups_.lower_bound(kind + "/");
      other != groups_.end() && kind_of(other->first) == kind)
    return parse_shard_name(other->first)
             ? done()
             : verdict{errc::invalid_change, "the kind '" + kind + "' has the placed group '"
                                               + other->first + "', so it can't have named actors"};
  auto next = x;
  next.verb = group_verb::begin;
  for (uint32_t number = 0; number < first->count; ++number) {
    next.name = shard_name(kind, {number, first->count});
    // Whether there are enough nodes is the same for all shards: only the first can be refused.
    if (auto begun = begin(next); begun.code != errc::none)
      return begun;
  }
  return done();
}

verdict catalog::record(const group_command& x) {
  auto chosen = choose_own_founders(all_);
  if (!chosen)
    return {chosen.reason().code, chosen.reason().what};
  const auto replicas = chosen->size();
  return found(x.name, {.generation = x.mark, .replicas = replicas, .founders = *std::move(chosen)},
               group_phase::founding);
}

verdict catalog::found(const std::string& name, group_record group, group_phase phase) {
  const auto since = revision_ + 1;
  const auto leader = static_cast<ptrdiff_t>(rng::mix(since) % group.founders.size());
  std::rotate(group.founders.begin(), group.founders.begin() + leader, group.founders.end());
  for (const auto node : group.founders)
    group.places.push_back(
      {.node = node, .since = since, .founder_storage = all_.find(node)->storage.id});
  if (all_.format >= 2)
    group.history.phase = phase;
  if (phase == group_phase::importing) // Nobody may begin it empty.
    group.founders.clear();
  return put(name, std::move(group));
}

verdict catalog::erase(const std::string& name, group_record group) {
  const bool has_served =
    group.history.phase != group_phase::founding && group.history.phase != group_phase::importing;
  if (all_.format < 2 || !is_placed(group.generation) || !has_served)
    return put(name, std::nullopt);
  if (std::exchange(group.state, group_state::deleting) == group_state::deleting)
    return done();
  group.wanted.clear();
  return put(name, std::move(group));
}

verdict catalog::recover(const group_command& x, group_record group) {
  const auto* survivor = x.nodes.size() == 1 ? group.on(*x.nodes.begin()) : nullptr;
  if (group.revision != x.revision || survivor == nullptr || is_whole(all_, group))
    return {errc::configuration_mismatch, "the group has changed meanwhile; try again"};
  group.places = std::vector{place{.node = survivor->node, .since = survivor->since}};
  group.founders.clear();
  group.wanted.clear();
  group.configuration = 0;
  group.history = {.phase = group_phase::recovering, .recovered_at = revision_ + 1};
  return put(x.name, std::move(group));
}

verdict catalog::import(const group_command& x, const group_record* known) {
  if ((known != nullptr ? known->revision : 0) != x.revision)
    return {errc::configuration_mismatch, "the group has changed meanwhile; try again"};
  if (auto allowed = check_replaceable(all_, x.name, known); !allowed)
    return {allowed.reason().code, allowed.reason().what};
  if (x.nodes.size() != 1 || !all_.stays(*x.nodes.begin()))
    return {errc::invalid_change, "this node takes no replicas; ask another one"};
  return found(x.name,
               {.generation = x.mark + revision_ + 1,
                .replicas = x.replicas != 0    ? x.replicas
                            : known != nullptr ? known->replicas
                                               : replicas_of({}),
                .founders = {*x.nodes.begin()},
                .settings = x.settings.empty() && known != nullptr ? known->settings : x.settings,
                .history = {.recovered_at = x.holds_calls ? revision_ + 1 : 0}},
               group_phase::importing);
}

verdict catalog::move(const group_command& x, group_record group) {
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
    group.history.is_unverified = false;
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

verdict catalog::note_voters(const group_command& x, group_record group) {
  if (group.revision != x.revision || !group.is_moving())
    return {errc::configuration_mismatch, "the group has changed meanwhile"};
  for (auto& at : group.places)
    at.is_arriving = !x.nodes.contains(at.node);
  group.configuration = x.configuration;
  return put(x.name, std::move(group));
}

verdict catalog::put(const std::string& name, std::optional<group_record> group) {
  recent_.insert_or_assign(++revision_, name);
  if (recent_.size() > recent_max) {
    forgotten_ = recent_.begin()->first;
    recent_.erase(forgotten_);
  }
  if (group && group->state == group_state::deleting && is_deletion_done(all_, *group))
    group.reset();
  if (const auto* before = find(name)) {
    count(*before, -1);
    if (all_.format >= 2 && is_placed(before->generation) && all_.may_have_lost(before->generation)
        && (!group || group->generation != before->generation))
      all_.deleted_after_adoption.insert(before->generation);
  }
  if (!group) {
    groups_.erase(name);
    return done();
  }
  group->revision = revision_;
  count(*group, 1);
  groups_.insert_or_assign(name, *group);
  return done(group->incarnation());
}

void catalog::count(const group_record& group, int sign) {
  const auto one = static_cast<uint64_t>(sign);
  all_.moving += group.is_moving() ? one : 0;
  all_.repairing += group.needs_repair() ? one : 0;
  all_.deleting += group.state == group_state::deleting ? one : 0;
  for (const auto& at : group.places)
    if (const auto node = all_.nodes.find(at.node); node != all_.nodes.end()) {
      node->second.replicas += one;
      node->second.learners += at.is_learner ? one : 0;
    }
}

changes catalog::operator()(const changes_query& x) const {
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
