#pragma once

#include <cstddef>

namespace caucus {

// After so many crashes of one message, ordinary traffic would end node after node (ADR 0080).

/// With different arguments. The message then fails for that actor.
inline constexpr size_t crashes_of_actor_max = 2;
/// The message then fails for all actors of their kind.
inline constexpr size_t crashed_actors_max = 3;

} // namespace caucus
