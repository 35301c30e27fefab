#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command agenda{23}; ///< A query: `agenda_query`. The answer is `agenda`.

} // namespace caucus::commands

namespace caucus {

struct agenda_query {
  static constexpr size_t commands_limit = 1024;

  int64_t now_ns = 0; ///< By the log's time.
  uint64_t commands_max = 0;
  // What workflows need to know of the leader.
  uint64_t term = 0;
  uint64_t command_bytes_max = UINT64_MAX;
  int64_t key_timeout_ns = 0;

  /// How many commands the agenda should have at most.
  [[nodiscard]] size_t room() const { return std::min<size_t>(commands_max, commands_limit); }
};

template <class F>
auto inspect(F& f, agenda_query& x) {
  return f(x.now_ns, x.commands_max, x.term, x.command_bytes_max, x.key_timeout_ns);
}

/// The work that a machine wants its leader to propose: due timers, expired keys, parked messages.
struct agenda {
  bool has_layout = false;               ///< Until then, the agenda is empty.
  std::vector<std::string> commands{};   ///< Each may be proposed more than once.
  int64_t next_ns = messaging::never_ns; ///< When to ask again if there are no commands.

  void add(own_command id, const auto& body) { commands.emplace_back(encode_own(id, body).view()); }
};

template <class F>
auto inspect(F& f, agenda& x) {
  return f(x.has_layout, x.commands, x.next_ns);
}

} // namespace caucus
