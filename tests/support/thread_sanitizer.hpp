#pragma once

namespace caucus::testing {

/// Nodes are much slower under ThreadSanitizer, so some tests use less load or longer timeouts.
#ifdef __SANITIZE_THREAD__
constexpr bool has_thread_sanitizer = true;
#else
constexpr bool has_thread_sanitizer = false;
#endif

} // namespace caucus::testing
