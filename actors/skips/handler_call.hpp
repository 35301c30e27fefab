#pragma once

#include <compare>
#include <cstdint>

namespace caucus::skips {

/// One call of a handler in a group's log.
struct handler_call {
  uint64_t index = 0;    ///< Of the entry. 0: there is no call.
  int64_t time_ns = 0;   ///< Of the entry. Another log has another time at that index.
  uint64_t position = 0; ///< Of the message in a delivery, from 1. Otherwise 0.

  explicit operator bool() const noexcept { return index != 0; }
  friend std::strong_ordering operator<=>(const handler_call&, const handler_call&) = default;
};

/// What `caucus skip` asks of a replica (ADR 0059).
enum class skip_step : uint8_t {
  promise, ///< Don't finish the call's entry until one of the other two steps.
  decide,  ///< Execute the entry, but let this call fail without running its handler.
  release, ///< Forget the promise, because the call can't be skipped.
};

} // namespace caucus::skips
