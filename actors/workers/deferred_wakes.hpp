#pragma once

#include "actors/workers/worker.hpp"

#include <utility>

namespace caucus {

/// While this lives, its thread doesn't wake the first idle worker to which it gives an actor. The
/// destructor does. A worker that is woken for the first of many actors would take the CPU, run
/// that one and go back to sleep. Lives on the stack, around code that doesn't wait.
class deferred_wakes {
public:
  deferred_wakes() noexcept : is_outermost_{!std::exchange(is_deferring_, true)} {}
  ~deferred_wakes() {
    if (auto* const idle = end())
      idle->wake();
  }
  deferred_wakes(const deferred_wakes&) = delete;
  deferred_wakes& operator=(const deferred_wakes&) = delete;

  /// Lets the worker sleep, and takes its next turns on the calling thread, which is `own`. If an
  /// actor is late, `own` is replaced (ADR 0064). Does nothing if `own` is null.
  void run_here(transport::replaceable_thread* own, borrowed_turns limit) {
    if (auto* const idle = own != nullptr ? end() : nullptr)
      idle->run_on(*own, limit);
  }

  /// Wakes the worker, now or when this thread's `deferred_wakes` ends.
  static void wake(worker& idle) noexcept {
    if (is_deferring_ && deferred_ == nullptr)
      deferred_ = &idle;
    else
      idle.wake();
  }

private:
  worker* end() noexcept {
    if (!std::exchange(is_outermost_, false))
      return nullptr;
    is_deferring_ = false;
    return std::exchange(deferred_, nullptr);
  }

  static inline thread_local bool is_deferring_ = false;
  static inline thread_local worker* deferred_ = nullptr;
  bool is_outermost_;
};

} // namespace caucus
