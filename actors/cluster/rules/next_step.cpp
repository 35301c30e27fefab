#include "actors/cluster/rules/next_step.hpp"

namespace caucus::cluster {

namespace {

using change = member_change_kind;

const member_info* find_member(const group_members& of, uint64_t node) {
  const auto found = std::find_if(of.members.begin(), of.members.end(),
                                  [node](const member_info& x) { return x.node == node; });
  return found == of.members.end() ? nullptr : &*found;
}

step one_change(const group_members& now, member_change x) {
  return change_members{{std::move(x)}, now.configuration};
}

/// All at once: two nodes may have swapped their addresses.
change_members new_addresses(const group_members& now, const node_list& all) {
  change_members found{.expected_configuration = now.configuration};
  for (const auto& x : now.members)
    if (const auto* node = all.find(x.node);
        node != nullptr && node->address != x.address && !node->address.empty())
      found.changes.push_back({change::update, x.node, node->address});
  return found;
}

/// Two members can't have one address: the one that had it is corrected, or goes.
step let_in(member_change_kind how, uint64_t id, const goal& wanted, const group_members& now,
            const node_list& all) {
  const auto address = all.find(id) != nullptr ? all.find(id)->address : "";
  for (const auto& x : now.members) {
    if (x.address != address)
      continue;
    const auto* node = all.find(x.node);
    if (node != nullptr && node->address != address)
      return new_addresses(now, all);
    if (node == nullptr || node->state == node_state::leaving
        || (wanted.wants_addresses && !x.is_active))
      return one_change(now, {change::remove, x.node});
  }
  return one_change(now, {how, id, address});
}

} // namespace

node_set voters_of(const group_members& x) {
  node_set found;
  for (const auto& member : x.members)
    if (member.role == "voter")
      found.insert(member.node);
  return found;
}

membership::configuration to_configuration(const address_book& nodes, const node_set& voters) {
  membership::configuration members;
  for (const auto& [id, address] : nodes) {
    (voters.contains(id) ? members.voters : members.learners).insert(node_id{id});
    if (const auto where = parse_endpoint(address))
      members.addresses.emplace(node_id{id}, *where);
  }
  return members;
}

membership::configuration first_configuration(const node_list& all, const group_record& group) {
  const auto voters = group.founders.empty()
                        ? group.voters()
                        : node_set{group.founders.begin(), group.founders.end()};
  address_book addresses;
  for (const auto id : voters)
    addresses[id] = all.find(id) != nullptr ? all.find(id)->address : "";
  return to_configuration(addresses, voters);
}

std::set<node_id> to_node_ids(const node_set& nodes) {
  std::set<node_id> ids;
  for (const auto id : nodes)
    ids.insert(node_id{id});
  return ids;
}

step next_step(const goal& wanted, const group_members& now, const node_list& all) {
  const auto voters = voters_of(now);
  const auto is_to_go = [&](uint64_t id) {
    return wanted.unwanted.contains(id) || wanted.learners.contains(id);
  };
  for (const auto& x : now.members)
    if (is_to_go(now.leader) && wanted.voters.contains(x.node) && voters.contains(x.node)
        && x.is_active)
      return transfer_leadership{x.node};
  for (const auto& x : now.members)
    if (!voters.contains(x.node) && wanted.unwanted.contains(x.node))
      return one_change(now, {change::remove, x.node});
  for (const auto id : wanted.learners)
    if (find_member(now, id) == nullptr)
      return let_in(change::add_learner, id, wanted, now, all);
  for (const auto id : wanted.voters) {
    const auto* member = find_member(now, id);
    if (member == nullptr)
      return let_in(change::add, id, wanted, now, all);
    if (member->role == "learner")
      return one_change(now, {change::promote, id});
  }
  for (const auto id : wanted.voters)
    if (!voters.contains(id))
      return catching_up{id};
  for (const bool is_active : {false, true}) // The silent first: the others may be needed for that.
    for (const auto& x : now.members)
      if (x.is_active == is_active && x.role != "learner" && is_to_go(x.node))
        return one_change(
          now, {wanted.unwanted.contains(x.node) ? change::remove : change::demote, x.node});
  if (auto moved = new_addresses(now, all); wanted.wants_addresses && !moved.changes.empty())
    return moved;
  return goal_reached{};
}

} // namespace caucus::cluster
