#pragma once

#include <caucus/peer_client.hpp>

namespace kv {

inline constexpr std::chrono::milliseconds peer_timeout{1500};

/// A cluster that has a leader.
struct running_cluster {
  std::string name;
  std::map<uint64_t, caucus::endpoint> members; ///< As its leader knows them.
  bool has_first_configuration = false; ///< The members have never changed since the founding.
};

/// Asks all these peers at once, and then the leader that they name. Clusters with another name
/// than `wanted_name` don't count, unless that is empty. The error says what each peer has done.
caucus::result<running_cluster> find_running_cluster(const caucus::peer_client& client,
                                                     const std::vector<caucus::endpoint>& peers,
                                                     const std::string& wanted_name);

} // namespace kv
