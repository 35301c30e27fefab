#pragma once

#include "actors/cluster/records.hpp"
#include "caucus/messages.hpp"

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
step next_step(const goal& wanted, const group_members& now, const roster& all);

node_set voters_of(const group_members& x);

} // namespace caucus::cluster
