#pragma once

#include "caucus/detail/spelling/run_queue.hpp"

#include <atomic>
#include <chrono>
#include <mutex>
#include <vector>

namespace caucus {

/// Gathers actors of the application that became ready to run, and hands them to its scheduler many
/// at a time. CAF's scheduler wakes a thread for every actor it is given; where answers come in
/// batches, that thread would take the CPU for one answer, sleep, and be woken for the next one,
/// which was most of the cost of a command. Passed to `enqueue` in place of a host. Thread-safe.
class wake_bundle final : public spelling::own_run_queue {
public:
  using own_run_queue::own_run_queue;
  wake_bundle(const wake_bundle&) = delete;
  wake_bundle& operator=(const wake_bundle&) = delete;
  ~wake_bundle() override { hand_over(); }

  void exec_later(caf::resumable* job) override;
  /// Hands over early what has waited for some time: a slow batch must not delay its first answers.
  void hand_over_if_late();
  void hand_over();

private:
  using clock = std::chrono::steady_clock;
  static constexpr clock::time_point never = clock::time_point::max();

  std::mutex mutex_;
  std::vector<caf::resumable*> jobs_;
  std::atomic<clock::time_point> since_{never}; ///< When the first of `jobs_` came.
};

} // namespace caucus
