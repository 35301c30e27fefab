#pragma once

#include <semaphore.h>

namespace caucus {

/// While this lives, its thread doesn't wake the first idle worker to which it gives an actor. The
/// destructor does. A worker that is woken for the first of many actors would take the CPU, run
/// that one and go back to sleep. Lives on the stack, around code that doesn't wait.
class deferred_wakes {
public:
  deferred_wakes() noexcept {
    if (outermost_ == nullptr)
      outermost_ = this;
  }
  ~deferred_wakes() {
    if (outermost_ != this)
      return;
    outermost_ = nullptr;
    if (deferred_ != nullptr)
      ::sem_post(deferred_);
  }
  deferred_wakes(const deferred_wakes&) = delete;
  deferred_wakes& operator=(const deferred_wakes&) = delete;

  /// Posts the semaphore, now or when this thread's `deferred_wakes` ends.
  static void post(sem_t& wake) noexcept {
    if (outermost_ != nullptr && outermost_->deferred_ == nullptr)
      outermost_->deferred_ = &wake;
    else
      ::sem_post(&wake);
  }

private:
  static inline thread_local deferred_wakes* outermost_ = nullptr;
  sem_t* deferred_ = nullptr;
};

} // namespace caucus
