#pragma once

#include <functional>

namespace caucus::transport {

/// On an `io_thread`: queues `run` behind the handlers of all sockets that are ready now. On any
/// other thread: does nothing, and returns false.
[[nodiscard]] bool run_after_ready_events(const std::function<void()>& run);

} // namespace caucus::transport
