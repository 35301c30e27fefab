#pragma once

#include "base/ids.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// What keeps a voter from taking part in its group. Explanations list problems in this order.
enum class voter_problem : uint8_t {
  none,
  disconnected,       ///< The local node has no connection to the voter.
  unresponsive,       ///< The voter is connected but doesn't respond.
  inactive_at_leader, ///< The voter responds to the local node but not to the leader.
  cut_off,            ///< The voter knows no leader, although others follow one.
  disk_full,          ///< The voter can't store entries, but still votes.
  lost_data,          ///< The voter lost its data, and votes again once there is a leader.
  lost_state,         ///< The voter's snapshots are damaged. It votes, but can't execute commands.
  group_not_open,     ///< The voter's program hasn't opened the group.
  replica_missing,    ///< The voter hasn't created its replica of a placed group.
  refused,            ///< The handshake with the local node was refused, for `reason`.
  stopped,            ///< The voter's replica has failed, for `reason`.
};

struct voter_state {
  voter_problem problem = voter_problem::none;
  int64_t since_ms = 0; ///< Unix time at which the problem began; 0 if unknown.
  std::string reason{};
};

using voter_states = std::map<node_id, voter_state>;

/// Returns a text such as "node 2 has been silent for 40 s, node 3 has a full disk". Each of
/// `nodes` must have an entry in `states`.
std::string describe_problems(const voter_states& states, const std::vector<node_id>& nodes,
                              int64_t now_ms);

/// Returns advice such as "start node 2 again, or make room on the disk of node 3". `conjunction`
/// is "or" if any one remedy is enough, and "and" if all are needed.
std::string remedies_for(const voter_states& states, const std::vector<node_id>& nodes,
                         std::string_view conjunction);

} // namespace caucus
