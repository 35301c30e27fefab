#pragma once

// How fresh the answers to a replicated actor's queries have to be.

#include "caucus/detail/classes/fwd.hpp"

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>

#include <chrono>
#include <cstdint>

namespace caucus {

enum class consistency : uint8_t {
  /// Of everything that anybody was answered before it was asked. Costs a round of heartbeats.
  linearizable,
  /// The same without the round while the leader's lease holds (option `lease`).
  lease,
  /// Not older than a given age. Mostly from the asked replica, without a leader.
  bounded,
  /// At least of all that this sender's own commands were answered. Without a leader.
  session,
  /// What the asked replica has executed so far. Waits for nothing, not even for what this sender
  /// has asked before.
  local,
};

/// How a handle's queries are to be answered.
struct reading_terms {
  consistency how = consistency::linearizable;
  std::chrono::milliseconds max_age{0}; ///< For `bounded`.
};

/// Throws `std::invalid_argument` if the handle is none of this process: from `remote_actor`, say.
caf::strong_actor_ptr make_reading_handle(const caf::strong_actor_ptr& of, reading_terms terms);

/// A second handle of a replicated actor, whose queries are answered by other terms; commands are
/// what they are:
///
///     auto quick = caucus::reading(alice, caucus::consistency::lease);
template <class Handle>
[[nodiscard]] Handle reading(const Handle& of, consistency how,
                             std::chrono::milliseconds max_age = std::chrono::milliseconds{0}) {
  return caf::actor_cast<Handle>(
    make_reading_handle(caf::actor_cast<caf::strong_actor_ptr>(of), {how, max_age}));
}

template <class Actor>
[[nodiscard]] actor_ref<Actor>
reading(const actor_ref<Actor>& of, consistency how,
        std::chrono::milliseconds max_age = std::chrono::milliseconds{0}) {
  return actor_ref<Actor>{make_reading_handle(of.pointer().get(), {how, max_age}).get()};
}

} // namespace caucus
