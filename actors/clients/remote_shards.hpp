#pragma once

#include "actors/named/kind_client.hpp"
#include "caucus/connect.hpp"

namespace caucus {

/// Gives a client access to the shards of a kind. The number of shards is requested from a node
/// once.
std::unique_ptr<shard_source> make_remote_shards(caf::actor_system& system, std::string kind,
                                                 connection target);

} // namespace caucus
