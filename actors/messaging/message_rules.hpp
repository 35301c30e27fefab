#pragma once

#include "actors/messaging/formats.hpp"

namespace caucus::messaging {

/// The reason of a failure is cut to this length before it is stored.
inline constexpr size_t reason_bytes_max = 1024;

/// Of the message and its continuations.
inline size_t argument_bytes(const handlers::addressed_message& x) {
  return x.content.arguments.size() + x.on_result.arguments.size() + x.on_error.arguments.size();
}

/// Why no receiver could ever get this message; empty if one could.
std::string objection_to(const handlers::addressed_message& x);

} // namespace caucus::messaging
