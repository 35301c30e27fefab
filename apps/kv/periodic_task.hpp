#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace kv {

/// Calls a function on a thread of its own after each period. The destructor ends that, and waits
/// for a call that is running.
class periodic_task {
public:
  periodic_task(std::chrono::milliseconds period, std::function<void()> run)
    : thread_{[period, run = std::move(run)](const std::stop_token& stop) {
        std::mutex mutex;
        std::condition_variable_any stopped;
        const auto has_stopped = [&] { return stop.stop_requested(); };
        for (std::unique_lock guard{mutex}; !stopped.wait_for(guard, stop, period, has_stopped);)
          run();
      }} {}

private:
  std::jthread thread_;
};

} // namespace kv
