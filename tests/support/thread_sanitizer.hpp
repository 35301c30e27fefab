#pragma once

namespace caucus::testing {

/// Under ThreadSanitizer a node needs about 30 times its usual CPU time, so some tests use less
/// load or longer timeouts there.
#ifdef __SANITIZE_THREAD__
constexpr bool has_thread_sanitizer = true;
#else
constexpr bool has_thread_sanitizer = false;
#endif

} // namespace caucus::testing
