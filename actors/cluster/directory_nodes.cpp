#include "actors/cluster/directory.hpp"
#include "membership/configuration.hpp"

namespace caucus::cluster {

verdict directory::operator()(const found_cluster& x) {
  if (all_.founding == x.founding)
    return done();
  if (all_.founding != 0) {
    constexpr uint64_t surely_unused = 1'000'000'000;
    all_.skipped.emplace(revision_, revision_ + surely_unused);
    revision_ += surely_unused;
  }
  for (const auto before = groups_; const auto& [name, group] : before) {
    auto left = group;
    std::erase_if(left.places, [&](const place& at) { return !x.nodes.contains(at.node); });
    for (auto& at : left.places)
      at.is_arriving = false;
    left.wanted.clear();
    left.founders.clear();
    left.configuration = 0;
    put(name, is_placed(group.generation) ? std::optional{left}
                                          : std::nullopt); // The others are reported again.
  }
  std::erase_if(all_.nodes, [&](const auto& node) { return !x.nodes.contains(node.first); });
  for (const auto& [id, address] : x.nodes) {
    all_.removed.erase(id);
    enroll(id, address);
  }
  for (auto& [id, node] : all_.nodes)
    node.state = node_state::joining;
  all_.founding = x.founding;
  ++revision_;
  return done();
}

verdict directory::operator()(const node_command& x) {
  ++revision_;
  if (x.verb == node_verb::join)
    return join(x);
  if (x.verb == node_verb::explain) {
    all_.obstacle = x.text;
    return done();
  }
  if (all_.removed.contains(x.node))
    return x.verb == node_verb::leave
             ? done(x.node)
             : verdict{errc::invalid_change, node_name(x.node) + " was removed for good"};
  if (!all_.nodes.contains(x.node))
    return {errc::invalid_change, "the cluster has no " + node_name(x.node)};
  auto& node = all_.nodes.at(x.node);
  switch (x.verb) {
    case node_verb::announce:
      node.address = x.text;
      node.kinds = x.kinds;
      node.state = std::max(node.state, node_state::active);
      for (auto& [id, other] : all_.nodes) // Its other attempts to join.
        if (other.is_expected() && other.address == x.text)
          other.state = node_state::leaving;
      break;
    case node_verb::drain: return empty(x.node, node_state::draining);
    case node_verb::leave: return empty(x.node, node_state::leaving);
    case node_verb::keep: node.state = std::min(node.state, node_state::active); break;
    case node_verb::retire:
      if (node.state != node_state::leaving || node.replicas != 0)
        return {errc::invalid_change, node_name(x.node) + " is still needed"};
      retire(x.node);
      break;
    default: return {errc::invalid_proposal, "unknown command"};
  }
  return done(x.node);
}

verdict directory::join(const node_command& x) {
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

verdict directory::empty(uint64_t id, node_state how) {
  const auto is_other = [id](const auto& x) { return x.first != id && x.second.stays(); };
  if (std::none_of(all_.nodes.begin(), all_.nodes.end(), is_other))
    return {errc::invalid_change,
            node_name(id) + " is the last node that stays: join another one first"};
  auto& node = all_.nodes.at(id);
  if (node.stays())
    node.replicas_before = node.replicas;
  node.state = how;
  return done(id);
}

void directory::enroll(uint64_t id, const std::string& address) {
  all_.highest_id = std::max(all_.highest_id, id);
  if (!all_.removed.contains(id))
    all_.nodes.try_emplace(id, node_record{.address = address});
}

void directory::retire(uint64_t id) {
  all_.nodes.erase(id);
  all_.removed.insert(id);
}

} // namespace caucus::cluster
