#pragma once

#include "actors/message_state/formats.hpp"

namespace caucus {

// The bodies of the commands and queries of `own_command` that contain mistakes (ADR 0056).

struct agenda_query {
  int64_t now_ns = 0; ///< By the log's time.
  uint64_t commands_max = 0;
  // What workflows need to know of the leader.
  uint64_t term = 0;
  uint64_t command_bytes_max = UINT64_MAX;
  int64_t key_timeout_ns = 0;
};

template <class F>
auto inspect(F& f, agenda_query& x) {
  return f(x.now_ns, x.commands_max, x.term, x.command_bytes_max, x.key_timeout_ns);
}

/// The work that a machine wants its leader to propose: due timers, expired keys, parked messages.
struct agenda {
  static constexpr size_t commands_max = 1024;

  bool has_layout = false;               ///< The group takes the commands of this file.
  std::vector<std::string> commands{};   ///< Each may be proposed more than once.
  int64_t next_ns = messaging::never_ns; ///< When to ask again if there are no commands.
};

template <class F>
auto inspect(F& f, agenda& x) {
  return f(x.has_layout, x.commands, x.next_ns);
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

enum class actor_action : uint8_t { pause, resume, erase };

/// A command of an operator.
struct actor_control {
  actor_action action = actor_action::pause;
  std::string actor{}; ///< Ignored in a plain group.
};

template <class F>
auto inspect(F& f, actor_control& x) {
  return f(x.action, x.actor);
}

} // namespace caucus
