#pragma once

#include "caucus/effects.hpp"
#include "caucus/outcome_error.hpp"

#include <caf/actor.hpp>
#include <caf/actor_clock.hpp>

#include <deque>
#include <map>
#include <optional>

namespace caucus {

/// Of a replicated actor: nobody leads, or too much waits. What it refuses for good is an answer.
inline bool is_refused_for_now(const caf::error& x) {
  const auto code = static_cast<errc>(x.code());
  return is_unknown(x)
         || (is_not_executed(x) && code != errc::rejected_by_machine
             && code != errc::proposal_too_large);
}

/// An actor outside that a replicated actor's effects are for, as the leader's node reaches it.
struct receiver_link {
  caf::actor who; ///< Null: not connected.
  bool is_connecting = false;
  std::deque<effect> waiting; ///< Messages that it hasn't taken, in their order.
  /// The effect whose message is under way, 0: none. One at a time: a receiver that may refuse for
  /// now, as a replicated actor does, would take the second before the first.
  uint64_t asked = 0;
  /// Effects that wait for the end of an actor, and of which: empty until one was found here.
  std::map<uint64_t, std::string> watchers;
  std::optional<caf::actor_clock::time_point> lost_since;
  /// It has taken nothing since then because too much of its own waits, perhaps for us.
  std::optional<caf::actor_clock::time_point> busy_since;
  caf::actor_clock::time_point connected_at{};

  /// It refuses again. Two actors that are both full of messages for each other would stay so for
  /// ever: after some time one message goes, which gives the other one a place.
  [[nodiscard]] bool is_busy_for(std::chrono::milliseconds patience,
                                 caf::actor_clock::time_point now) {
    if (!busy_since)
      busy_since = now;
    return now - *busy_since >= patience;
  }
  [[nodiscard]] bool is_needed() const noexcept { return !waiting.empty() || !watchers.empty(); }
};

} // namespace caucus
