#pragma once

#include <sys/resource.h>

namespace caucus::transport {

/// Whether this descriptor lies in the last part of the process's limit, which the node needs for
/// itself. The kernel hands out the lowest free descriptor, so all lower ones are in use.
inline bool is_near_limit(int descriptor, rlim_t part) {
  rlimit files{};
  return ::getrlimit(RLIMIT_NOFILE, &files) == 0
         && static_cast<rlim_t>(descriptor) >= files.rlim_cur - files.rlim_cur / part;
}

/// The part that HTTP leaves. It is smaller than the part that clients leave, so that health checks
/// are answered when clients are refused.
inline constexpr rlim_t spared_by_http = 8;

} // namespace caucus::transport
