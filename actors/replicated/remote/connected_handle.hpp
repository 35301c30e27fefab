#pragma once

#include "actors/replicated/handles/replicated_client.hpp"
#include "actors/replicated/remote/remote_group.hpp"

#include <caf/actor_system.hpp>

namespace caucus {

/// A typed handle and its client, in front of what stands for a group elsewhere.
caf::strong_actor_ptr make_handle_of(caf::actor_system& system,
                                     std::span<const handler_row> messages,
                                     replicated_client::setup how);

/// What `caucus::connect` gives: a `typed_handle` and its client in front of a `remote_group`.
caf::strong_actor_ptr make_connected_handle(caf::actor_system& system, remote_group::setup how);
/// One that only says why there is no other.
caf::strong_actor_ptr make_refusing_handle(caf::actor_system& system,
                                           std::span<const handler_row> messages, error why);

} // namespace caucus
