#pragma once

#include "actors/peers/peer_context.hpp"

#include <algorithm>

namespace caucus {

/// For this node and each peer whose clock it has heard: how many nanoseconds that wall clock is
/// ahead of the latest time that most of these clocks have reached (ADR 0022).
inline std::map<node_id, int64_t> measure_clock_errors(const peer_context& peers) {
  const auto& node = *peers.node;
  const auto own_ns =
    known_peers::clock_offset(node.environment->wall_clock_ns(), node.lasting_ns());
  std::map<node_id, int64_t> errors{{node.options.id, own_ns}};
  std::vector<int64_t> offsets{own_ns};
  for (const auto& [id, peer] : peers.known.all())
    if (peer.clock_offset_ns && errors.emplace(id, *peer.clock_offset_ns).second)
      offsets.push_back(*peer.clock_offset_ns);
  std::ranges::sort(offsets);
  for (auto& [id, error_ns] : errors)
    error_ns -= offsets[(offsets.size() - 1) / 2];
  return errors;
}

} // namespace caucus
