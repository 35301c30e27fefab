#pragma once

#include "actors/interfaces/interfaces.hpp"

#include <atomic>
#include <condition_variable>
#include <mutex>

namespace caucus::bench {

/// What the producers of one log and who measures them share. Thread-safe.
class log_load {
public:
  void count(uint64_t entries) noexcept {
    acknowledged_.fetch_add(entries, std::memory_order_relaxed);
  }
  [[nodiscard]] uint64_t acknowledged() const noexcept {
    return acknowledged_.load(std::memory_order_relaxed);
  }

  void stop() noexcept { is_stopping_.store(true, std::memory_order_relaxed); }
  /// Precondition: all producers rest.
  void go_on() {
    const std::lock_guard guard{mutex_};
    resting_ = 0;
    is_stopping_.store(false, std::memory_order_relaxed);
  }
  [[nodiscard]] bool is_stopping() const noexcept {
    return is_stopping_.load(std::memory_order_relaxed);
  }

  /// A producer has had its last acknowledgement since the load was stopped.
  void rest() {
    const std::lock_guard guard{mutex_};
    ++resting_;
    changed_.notify_all();
  }
  /// Until so many rest, or something has failed.
  void wait_until_resting(size_t producers) {
    std::unique_lock guard{mutex_};
    changed_.wait(guard, [&] { return failure_ || resting_ >= producers; });
  }

  void fail(error reason) {
    const std::lock_guard guard{mutex_};
    if (!failure_)
      failure_ = std::move(reason);
    changed_.notify_all();
  }
  [[nodiscard]] std::optional<error> failure() const {
    const std::lock_guard guard{mutex_};
    return failure_;
  }

private:
  std::atomic<uint64_t> acknowledged_{0};
  std::atomic<bool> is_stopping_{false};
  mutable std::mutex mutex_; ///< Guards what follows.
  std::condition_variable changed_;
  size_t resting_ = 0;
  std::optional<error> failure_;
};

} // namespace caucus::bench
