#pragma once

#include <cstdint>
#include <string_view>

namespace caucus {

/// Watches the commands that a node executes, to find handlers that aren't deterministic. Only
/// clusters of `caucus::testing` have one.
class handler_probe {
public:
  struct execution {
    std::string_view group;
    std::string_view actor; ///< Empty in a plain group.
    std::string_view message;
    uint64_t input = 0; ///< A hash of the program, the entry and the state before it.
    uint64_t state = 0; ///< This and the next two are hashes of what the handler has produced.
    uint64_t effects = 0;
    uint64_t result = 0;
    bool is_replay = false;
  };

  virtual ~handler_probe() = default;
  /// These two surround each call of a command's handler.
  virtual void enter() noexcept = 0;
  virtual void leave() noexcept = 0;
  virtual void record(const execution& x) = 0;

  /// Unless this is 0, a named actor's next handler counts as late, and as taking so long.
  virtual int64_t simulated_delay_ns(std::string_view /*actor*/) { return 0; }
};

} // namespace caucus
