#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace kv {

/// Calls a function on a thread of its own after each period, until this object is destroyed.
class periodic_task {
public:
  periodic_task(std::chrono::milliseconds period, std::function<void()> run)
    : thread_{[this, period, run = std::move(run)] {
        while (sleep_for(period))
          run();
      }} {}

  /// Waits for a call that is running.
  ~periodic_task() {
    {
      const std::lock_guard guard{mutex_};
      is_stopped_ = true;
    }
    stopped_.notify_one();
    thread_.join();
  }

  periodic_task(const periodic_task&) = delete;
  periodic_task& operator=(const periodic_task&) = delete;

private:
  /// Returns false if the task is to end.
  bool sleep_for(std::chrono::milliseconds period) {
    std::unique_lock guard{mutex_};
    return !stopped_.wait_for(guard, period, [this] { return is_stopped_; });
  }

  std::mutex mutex_;
  std::condition_variable stopped_;
  bool is_stopped_ = false;
  std::thread thread_;
};

} // namespace kv
