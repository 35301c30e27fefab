#pragma once

#include "actors/cluster/records/records.hpp"
#include "caucus/messages.hpp"
#include "membership/configuration.hpp"

#include <variant>

namespace caucus::cluster {

/// The members that a group is to have. Others are left alone, unless they are `unwanted`.
struct goal {
  node_set voters{};
  node_set learners{};
  node_set unwanted{};
  bool wants_addresses = false; ///< They have to be right, too: a silent member loses its own.
};

struct goal_reached {};
struct catching_up {
  uint64_t node = 0;
};
using step = std::variant<goal_reached, catching_up, transfer_leadership, change_members>;

/// One small change towards the goal, given the committed members as their leader tells them:
/// leadership goes first, and a voter goes only when all that come are voters. Pure.
step next_step(const goal& wanted, const group_members& now, const node_list& all);

node_set voters_of(const group_members& x);

/// Members whose addresses are given as text. Those that aren't `voters` are learners.
membership::configuration to_configuration(const address_book& nodes, const node_set& voters);
/// The configuration that a group's founders begin with.
membership::configuration first_configuration(const node_list& all, const group_record& group);
std::set<node_id> to_node_ids(const node_set& nodes);

} // namespace caucus::cluster
