#pragma once

#include "actors/named/kind_client.hpp"
#include "caucus/connect.hpp"

namespace caucus {

/// The shards of a kind for a program without a node. It asks a node once how many there are.
std::unique_ptr<shard_source> make_remote_shards(caf::actor_system& system, std::string kind,
                                                 connection to);

} // namespace caucus
