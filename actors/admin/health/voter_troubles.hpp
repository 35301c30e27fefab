#pragma once

#include "base/ids.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// What keeps a voter from doing its part in a group. People are told in this order.
enum class voter_trouble : uint8_t {
  none,
  silent,   ///< The asked node has no connection to it.
  mute,     ///< Connected, but it doesn't answer.
  unheard,  ///< It answers the asked node, but not the leader.
  cut_off,  ///< It knows no leader while others follow one.
  full,     ///< Its disk has no room for entries; it still votes.
  voteless, ///< Its directory was lost: it votes once there is a leader.
  absent,   ///< Its program hasn't opened the group.
  unplaced, ///< It hasn't made its replica of a placed group.
  refused,  ///< The asked node and this one don't accept each other, for `reason`.
  stopped,  ///< Its replica can't go on, for `reason`.
};

struct voter_state {
  voter_trouble trouble = voter_trouble::none;
  int64_t since_ms = 0; ///< Since 1970; 0: unknown.
  std::string reason{};
};

using voter_states = std::map<node_id, voter_state>;

/// "node 2 has been silent for 40 s, node 3 has a full disk". All of `nodes` are in trouble.
std::string describe_troubles(const voter_states& all, const std::vector<node_id>& nodes,
                              int64_t now_ms);

/// What helps these: "start node 2 again, or make room on the disk of node 3". `last`: whether any
/// of it is enough ("or") or all of it is wanted ("and").
std::string remedies_for(const voter_states& all, const std::vector<node_id>& nodes,
                         std::string_view last);

} // namespace caucus
