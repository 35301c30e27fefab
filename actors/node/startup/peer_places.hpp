#pragma once

#include "caucus/options.hpp"
#include "persistence/log/wal_recovery.hpp"

#include <map>
#include <vector>

namespace caucus {

/// Where a node's peers may be. Without places: only --members knows.
using peer_places = std::map<node_id, std::vector<endpoint>>;

/// All peers that a node knows at its start, and where its groups say that they are. --members only
/// adds to them: it may be the list of another day.
peer_places recorded_places(const node_options& options,
                            const std::vector<persistence::recovered_group>& groups);

/// The directory has the address that a node names itself. This node may have to take another way
/// there, which its --members says.
endpoint listed_or(const endpoint& in_directory, node_id peer, const node_options& options);

/// What each group says and what --members says may all be out of date: nodes that all moved at
/// once find each other by the latter alone, and nobody can tell the groups before. So all are
/// dialled.
peer_places places_to_dial(const peer_places& said, const node_options& options);

} // namespace caucus
