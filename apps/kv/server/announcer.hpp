#pragma once

#include "apps/kv/server/store_options.hpp"
#include "apps/kv/store_actor.hpp"

namespace kv {

/// Spawns an actor that records this node's client addresses in the store, and the limits from its
/// command line. It retries until that succeeds. The caller must send it an exit message.
caf::actor spawn_announcer(caf::actor_system& system, const store_actor& store,
                           const store_options& options);

} // namespace kv
