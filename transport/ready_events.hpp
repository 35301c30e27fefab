#pragma once

#include <functional>

namespace caucus::transport {

/// An `io_thread` while it does work that doesn't touch its sockets.
class replaceable_thread {
public:
  /// Starts another thread for the sockets, if the system has one. This thread ends when its work
  /// returns. Any thread may call this, at most once, and only before that return.
  virtual void replace() noexcept = 0;

protected:
  ~replaceable_thread() = default;
};

/// On an `io_thread`: queues `work` behind the handlers of all sockets that are ready now. Its
/// argument is null if the thread can't be replaced at that time. Returns false and does nothing on
/// any other thread, within such work, and once the thread has begun to stop.
[[nodiscard]] bool run_after_ready_events(std::function<void(replaceable_thread*)> work);

} // namespace caucus::transport
