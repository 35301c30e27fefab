#pragma once

#include "apps/kv/store_actor.hpp"
#include "apps/kv/store_options.hpp"

namespace kv {

/// Spawns an actor that records the limits from Caucus's own options in the store, then its
/// client addresses, and its member record. It retries until that
/// succeeds, and repairs the record if a concurrent change overwrites it. `first_peer_urls` are for
/// a record that doesn't exist yet. The caller must send the actor an exit message.
caf::actor spawn_announcer(caf::actor_system& system, const store_actor& store,
                           const store_options& options, std::vector<std::string> first_peer_urls);

} // namespace kv
