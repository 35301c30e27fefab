#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command report_crash{44}; ///< `crash_report`

} // namespace caucus::commands

namespace caucus::outcomes {

/// A call that has ended a node's process.
struct crash_report {
  std::string group{};
  std::string actor{};
  std::string message{};
  uint64_t fingerprint = 0; ///< See `running_call`.
  uint64_t program = 0;     ///< See `checksum_of_program`.
};

template <class F>
auto inspect(F& f, crash_report& x) {
  return f(x.group, x.actor, x.message, x.fingerprint, x.program);
}

/// The same on all nodes that run the same executable. The first call reads it.
uint64_t checksum_of_program();

struct running_call {
  std::string_view group;
  std::string_view actor;
  std::string_view message;
  std::string_view arguments;

  /// The same for each repetition of the call.
  [[nodiscard]] uint64_t fingerprint() const noexcept;
  /// Whether `other` is the fingerprint of this call, with any arguments.
  [[nodiscard]] bool is_like(uint64_t other) const noexcept;
};

} // namespace caucus::outcomes
