#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command dead_letters{11};      ///< `dead_letter_order`
inline constexpr own_command list_dead_letters{13}; ///< A query: the first id

} // namespace caucus::commands

namespace caucus::messaging {

struct dead_letter {
  uint64_t id = 0;
  envelope content{};
  std::string reason{};
  bool is_in_doubt = false; ///< The receiver may have executed it.
  int64_t since_ns = 0;     ///< By the log's time.
};

template <class F>
auto inspect(F& f, dead_letter& x) {
  return f(x.id, x.content, x.reason, x.is_in_doubt, x.since_ns);
}

/// The receiver's kind in the dead letter of an `effects::send`. No real kind has this name.
inline constexpr std::string_view ordinary_actor_kind = "@send";

/// A handler can `tell` that kind too, but such a dead letter is never in doubt.
inline bool is_for_ordinary_actor(const dead_letter& x) {
  return x.is_in_doubt && x.content.message.kind == ordinary_actor_kind;
}

/// A command of an operator, for at most 1,000 dead letters in a range of ids. The reply is their
/// number.
struct dead_letter_order {
  bool is_retry = false; ///< Otherwise they are discarded.
  uint64_t first = 0;
  uint64_t last = 0;
};

template <class F>
auto inspect(F& f, dead_letter_order& x) {
  return f(x.is_retry, x.first, x.last);
}

} // namespace caucus::messaging
