#pragma once

#include "actors/reports/replica_facts.hpp"
#include "base/ids.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// What keeps a member from taking its full part in its group. Explanations list problems in this
/// order.
enum class voter_problem : uint8_t {
  none,
  disconnected,        ///< The local node has no connection to the voter.
  unseen,              ///< Likewise, but the voter works for a node that is connected.
  unresponsive,        ///< The voter is connected but doesn't respond.
  inactive_at_leader,  ///< The voter responds to the local node but not to the leader.
  cut_off,             ///< The voter knows no leader, although others follow one.
  disk_full,           ///< The voter can't store entries, but still votes.
  no_room,             ///< It stores entries, but can't write snapshots or the database.
  no_room_to_catch_up, ///< Likewise, and it needs a snapshot.
  lost_data,           ///< The voter lost its data, and votes again once there is a leader.
  repairing,           ///< It lost its data, and the leader is sending it.
  behind,              ///< It lacks entries that were committed a while ago.
  lost_state,          ///< The voter's snapshots are damaged. It votes, but can't execute commands.
  replaying,           ///< It is loading a snapshot, or executing its log again.
  handler_stuck,       ///< One of its handlers doesn't return.
  state_differs,       ///< It executes commands, but no majority shares its state; see `reason`.
  group_not_open,      ///< The voter's program hasn't opened the group.
  replica_missing,     ///< The voter hasn't created its replica of a placed group.
  refused,             ///< The handshake with the local node was refused, for `reason`.
  stopping,            ///< Its node is shutting down.
  stopped,             ///< The voter's replica has failed, with `fault`.
};

struct voter_state {
  voter_problem problem = voter_problem::none;
  int64_t since_ms = 0; ///< Unix time at which the problem began; 0 if unknown.
  std::string reason{};
  replica_fault fault{};
  bool is_empty = false; ///< It is known to have nothing of the group.

  /// Whether it stores new entries, so that it counts towards a commit.
  [[nodiscard]] bool acknowledges() const;
  /// Whether it would execute commands as a leader.
  [[nodiscard]] bool executes() const;
  /// Whether it is known to have its log and its votes.
  [[nodiscard]] bool has_log() const;
  /// Whether it is known to have a state that its log goes on from, too.
  [[nodiscard]] bool has_state() const;
  /// Whether it only needs time.
  [[nodiscard]] bool is_catching_up() const;
  /// The reason code in the admin API.
  [[nodiscard]] std::string_view code() const;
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
