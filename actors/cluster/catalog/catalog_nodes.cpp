#include "actors/cluster/catalog/catalog.hpp"
#include "actors/cluster/rules/call_hold.hpp"
#include "membership/configuration.hpp"

#include <utility>

namespace caucus::cluster {

verdict catalog::operator()(const found_cluster& x) {
  if (all_.founding == x.founding)
    return done();
  if (all_.founding != 0)
    skip_lost_revisions();
  for (const auto before = groups_; const auto& [name, group] : before) {
    auto left = group;
    std::erase_if(left.places, [&](const place& at) { return !x.nodes.contains(at.node); });
    for (auto& at : left.places)
      at.is_arriving = false;
    left.wanted.clear();
    left.founders.clear();
    left.configuration = 0;
    left.history = {.recovered_at = left.history.recovered_at};
    put(name, is_placed(group.generation) ? std::optional{left}
                                          : std::nullopt); // The others are reported again.
  }
  std::erase_if(all_.nodes, [&](const auto& node) { return !x.nodes.contains(node.first); });
  for (const auto& [id, address] : x.nodes) {
    all_.removed.erase(id);
    enroll(id, address);
  }
  for (auto& [id, node] : all_.nodes) {
    node.state = node_state::joining;
    node.storage = {};
    node.absence = node_absence::none;
  }
  all_.reservations.clear();
  all_.founding = x.founding;
  ++revision_;
  return done();
}

verdict catalog::operator()(const catalog_recovered& x) {
  all_.format = std::max(all_.format, 2U);
  skip_lost_revisions();
  for (const auto before = groups_; const auto& [name, group] : before) {
    auto kept = group;
    // The lost part of the log may have marked the group as founded, and moved it.
    if (kept.history.phase != group_phase::recovering)
      kept.history.phase = group_phase::running;
    kept.founders.clear();
    kept.history.is_unverified = is_placed(kept.generation);
    put(name, std::move(kept));
  }
  for (const auto id : x.gone)
    if (all_.nodes.contains(id))
      empty(id, node_state::leaving, node_absence::gone);
  ++revision_;
  return done();
}

void catalog::skip_lost_revisions() {
  all_.skipped.emplace(revision_, revision_ + skipped_revisions);
  revision_ += skipped_revisions;
}

verdict catalog::operator()(const node_command& x) {
  ++revision_;
  if (x.verb == node_verb::join)
    return join(x);
  if (x.verb == node_verb::explain) {
    all_.obstacle = x.text;
    return done();
  }
  if (x.verb == node_verb::pause_balance || x.verb == node_verb::resume_balance) {
    all_.is_balance_paused = x.verb == node_verb::pause_balance;
    return done();
  }
  if ((x.verb >= node_verb::use_outside_world && x.verb <= node_verb::release_calls)
      || x.verb == node_verb::hold_calls)
    return control_calls(x);
  if (x.verb >= node_verb::declare_issuer && x.verb <= node_verb::restore_issuer)
    return record_issuer(x);
  if (all_.removed.contains(x.node))
    return x.verb == node_verb::leave || x.verb == node_verb::remove
             ? done(x.node)
             : verdict{errc::invalid_change, node_name(x.node) + " was removed for good"};
  if (!all_.nodes.contains(x.node))
    return {errc::invalid_change, "the cluster has no " + node_name(x.node)};
  auto& node = all_.nodes.at(x.node);
  switch (x.verb) {
    case node_verb::announce: announce(x); break;
    case node_verb::reserve_stop: return reserve_stop(x);
    case node_verb::release_stop:
      std::erase_if(all_.reservations, [&x](const auto& made) {
        return made.first == x.node
               && (x.reservation.number == 0 || x.reservation.number == made.second.number);
      });
      break;
    case node_verb::drain: return empty(x.node, node_state::draining);
    case node_verb::leave: return empty(x.node, node_state::leaving);
    case node_verb::remove: return empty(x.node, node_state::leaving, node_absence::gone);
    case node_verb::presume_dead:
      return empty(x.node, node_state::draining, node_absence::presumed_dead);
    case node_verb::keep:
      node.state = std::min(node.state, node_state::active);
      node.absence = node_absence::none;
      break;
    case node_verb::retire:
      if (node.state != node_state::leaving || node.replicas != 0)
        return {errc::invalid_change, node_name(x.node) + " is still needed"};
      retire(x.node);
      break;
    default: return {errc::invalid_proposal, "unknown command"};
  }
  return done(x.node);
}

void catalog::announce(const node_command& x) {
  auto& node = all_.nodes.at(x.node);
  node.address = x.text;
  node.kinds = x.kinds;
  const bool is_back =
    std::exchange(node.absence, node_absence::none) == node_absence::presumed_dead;
  node.state = is_back ? node_state::active : std::max(node.state, node_state::active);
  if (x.storage.id != 0) {
    all_.format = std::max(all_.format, x.traits ? 3U : 2U);
    node.traits = x.traits.value_or(node.traits);
    const auto known = node.storage.id == x.storage.id ? node.storage.version : 0;
    const bool is_wiped = node.storage.id != 0 && node.storage.id != x.storage.id;
    // At once, so that the cluster never looks whole before the node has reported its replicas.
    for (const auto before = is_wiped ? groups_ : decltype(groups_){};
         const auto& [name, group] : before)
      if (const auto* at = group.on(x.node);
          at != nullptr && at->is_voter() && is_placed(group.generation))
        take(replica_report{name, group.incarnation(), at->since, replica_state::missing}, x.node);
    node.storage = x.storage;
    node.storage.version = std::max(known, x.storage.version);
  }
  for (auto& [id, other] : all_.nodes) // The node's other attempts to join.
    if (other.is_expected() && other.address == x.text)
      other.state = node_state::leaving;
}

/// The sender has judged the groups with the reservations that it knew. Another one voids that.
verdict catalog::reserve_stop(const node_command& x) {
  if (x.reservation.number != all_.last_reservation)
    return {errc::configuration_mismatch, "another node has reserved a stop meanwhile"};
  all_.format = std::max(all_.format, 4U);
  auto& made = all_.reservations[x.node] = x.reservation;
  made.number = ++all_.last_reservation;
  return done(x.node);
}

void catalog::release_calls() {
  // A release puts the calls of older groups in doubt, so a repeated one must change nothing.
  bool is_any_held = call_hold::of(all_, {}, true).is_held;
  for (const auto& [name, group] : groups_)
    is_any_held = is_any_held || call_hold::of(all_, group, true).is_held;
  if (is_any_held)
    all_.calls_released_at = revision_;
}

verdict catalog::control_calls(const node_command& x) {
  constexpr size_t paused_max = 256;
  all_.format = std::max(all_.format, 5U);
  if (x.verb == node_verb::use_outside_world)
    return done();
  auto& paused = all_.paused_destinations;
  if (x.verb == node_verb::release_calls)
    release_calls();
  else if (x.verb == node_verb::hold_calls)
    all_.calls_held_at = revision_;
  else if (x.verb == node_verb::resume_destination)
    paused.erase(x.text);
  else if (paused.size() < paused_max || paused.contains(x.text))
    paused.insert(x.text);
  else
    return {errc::invalid_change, std::to_string(paused_max) + " destinations are paused already"};
  return done();
}

verdict catalog::join(const node_command& x) {
  // Attempts can arrive in any order: only the process knows which of them it has heard of.
  for (const auto& [id, node] : all_.nodes)
    if (node.address == x.text && node.state != node_state::leaving && !node.is_expected())
      return {errc::invalid_change, node_name(id) + " has the address " + x.text
                                      + "; if its data is lost, remove it first (caucus remove "
                                      + std::to_string(id) + ")"};
  if (all_.nodes.size() >= membership::members_max)
    return {errc::invalid_change, "the cluster has " + std::to_string(membership::members_max)
                                    + " nodes, the most that it can have"};
  const auto highest = std::max(all_.highest_id, x.node);
  if (highest >= UINT64_MAX - 1) // The last one marks a forgotten vote.
    return {errc::invalid_change, "no id is left above that of " + node_name(highest)};
  enroll(highest + 1, x.text);
  all_.nodes.at(highest + 1).has_joined = true;
  return done(highest + 1);
}

verdict catalog::empty(uint64_t id, node_state how, node_absence absence) {
  const auto is_other = [id](const auto& x) { return x.first != id && x.second.stays(); };
  if (std::none_of(all_.nodes.begin(), all_.nodes.end(), is_other))
    return {errc::invalid_change,
            node_name(id) + " is the last node that stays: join another one first"};
  auto& node = all_.nodes.at(id);
  if (node.stays())
    node.replicas_before = node.replicas;
  node.state = how;
  node.absence = absence;
  if (absence == node_absence::gone)
    all_.reservations.erase(id);
  if (absence == node_absence::gone && all_.deleting != 0) // Deletions may have waited for it.
    for (const auto before = groups_; const auto& [name, group] : before)
      if (group.state == group_state::deleting && group.on(id) != nullptr)
        put(name, group);
  return done(id);
}

void catalog::enroll(uint64_t id, const std::string& address) {
  all_.highest_id = std::max(all_.highest_id, id);
  if (!all_.removed.contains(id))
    all_.nodes.try_emplace(id, node_record{.address = address});
}

void catalog::retire(uint64_t id) {
  all_.nodes.erase(id);
  all_.reservations.erase(id);
  all_.removed.insert(id);
}

} // namespace caucus::cluster
