#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command arrived{1}; ///< The ids of messages that nobody has to send again
/// A query: an id. The answer is about 1 MiB of later effects.
inline constexpr own_command effects_after{3};
inline constexpr own_command found{5};    ///< `found_actor`
inline constexpr own_command abandon{27}; ///< `abandoned_effects`

} // namespace caucus::commands

namespace caucus {

/// Which actor an effect that watches means.
struct found_actor {
  uint64_t id = 0; ///< Of the effect.
  std::string who; ///< As CAF spells it.
};
template <class F>
auto inspect(F& f, found_actor& x) {
  return f(x.id, x.who);
}

/// Messages of `effects::send` that become dead letters.
struct abandoned_effects {
  std::vector<uint64_t> ids{};
  std::string reason{};
};

template <class F>
auto inspect(F& f, abandoned_effects& x) {
  return f(x.ids, x.reason);
}

} // namespace caucus
