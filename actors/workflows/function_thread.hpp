#pragma once

#include "actors/workflows/execution_cache.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

namespace caucus::workflows {

/// The thread on which a shard's leader runs its workflows' functions, and which owns their stacks
/// (ADR 0074). A machine can't do that itself, because it moves between threads.
class function_thread {
public:
  using job = std::function<void(execution_cache&)>;

  /// The arguments are those of its `execution_cache`.
  function_thread(std::shared_ptr<records::memory_pool> pool, records::memory_pool::waker wake)
    : thread_{&function_thread::serve, this, std::move(pool), std::move(wake)} {}
  /// Drops the cached functions.
  ~function_thread();
  function_thread(const function_thread&) = delete;
  function_thread& operator=(const function_thread&) = delete;

  /// Waits until the job has run on the thread, and throws what it has thrown.
  void run(const job& work);

private:
  void serve(std::shared_ptr<records::memory_pool> pool, records::memory_pool::waker wake);

  std::mutex mutex_; ///< Guards the next three.
  const job* job_ = nullptr;
  std::exception_ptr thrown_;
  bool is_stopping_ = false;
  std::condition_variable has_changed_;
  std::thread thread_;
};

} // namespace caucus::workflows
