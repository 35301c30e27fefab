#pragma once

#include "caucus/node.hpp"

namespace caucus::bench {

/// A node's side of `caucus-bench actor-scale`: obeys lines of its standard input, until that ends.
///
///     create FIRST END                  → created
///     load ACTORS CLIENTS MILLISECONDS  → loaded COMMANDS
///     query COUNT                       → queried        actors that don't exist
///     snapshot                          → snapshot NANOSECONDS BYTES    of all shards
///     serve                             → serving        when each replica here answers
void serve_actors(caf::actor_system& system, node& started);

} // namespace caucus::bench
