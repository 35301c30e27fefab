#pragma once

#include "actors/call/own_commands.hpp"

namespace caucus::commands {

inline constexpr own_command expire_keys{25};

} // namespace caucus::commands

namespace caucus::messaging {

inline constexpr size_t idempotency_key_bytes_max = 255;
/// A larger result is only given to the request that was executed.
inline constexpr size_t kept_result_bytes_max = size_t{1} << 20;

/// The first byte of the reply to a command with a key. The first two are followed by the result.
enum class key_verdict : char {
  executed = 0,
  repeated = 1,
  other_request = 2, ///< The key was used for another request. This one wasn't executed.
  result_lost = 3,   ///< A repetition of a request whose result was too large to keep.
};

} // namespace caucus::messaging
