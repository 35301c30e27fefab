#pragma once

#include <string>

namespace caucus::http {

/// A server spreads its connections over its threads.
struct server_threads {
  size_t count = 1;
  /// Requests for paths with this prefix are handled in parallel. The handlers and callbacks of all
  /// others run one at a time, as on a single thread.
  std::string parallel_prefix{};
};

} // namespace caucus::http
