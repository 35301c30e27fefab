#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>

namespace kv {

/// A thread with a bounded queue, for tasks that would hold up other clients. Thread-safe.
class background_worker {
public:
  /// Under overload, the oldest tasks are those whose clients are about to give up.
  enum class order { oldest_first, newest_first };

  /// `name` is the thread's name, of at most 15 characters.
  background_worker(const char* name, size_t waiting_max, order taken = order::oldest_first);
  ~background_worker() { stop(); }
  background_worker(const background_worker&) = delete;
  background_worker& operator=(const background_worker&) = delete;

  /// The task must not throw. @returns false if the queue is full or the worker has stopped.
  /// A full queue first drops the tasks for which `is_abandoned` is true.
  bool submit(std::function<void()> task, std::function<bool()> is_abandoned = {});
  /// Waits for the running task and drops the others. Tasks may own the worker, so its creator must
  /// call this before it lets go of it.
  void stop();

private:
  struct waiting_task {
    std::function<void()> run;
    std::function<bool()> is_abandoned;
  };

  void run();

  const size_t waiting_max_;
  const order order_;
  std::mutex mutex_; ///< Guards `waiting_` and `is_stopped_`.
  std::condition_variable changed_;
  std::deque<waiting_task> waiting_;
  bool is_stopped_ = false;
  std::thread thread_;
};

} // namespace kv
