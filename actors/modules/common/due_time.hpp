#pragma once

#include "caucus/effects.hpp"

namespace caucus {

/// When a timer is due, in nanoseconds of log time. Never negative.
inline int64_t due_ns_of(const effect& x) {
  const auto due_ns = std::chrono::nanoseconds{x.due.time_since_epoch()}.count();
  // In release 0.2, a delay of centuries overflowed into the far past.
  return due_ns < INT64_MIN / 2 ? INT64_MAX : std::max<int64_t>(due_ns, 0);
}

} // namespace caucus
