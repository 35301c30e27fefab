#include "apps/kv/background_worker.hpp"

#include <pthread.h>

namespace kv {

background_worker::background_worker(const char* name, size_t waiting_max, order taken)
  : waiting_max_{waiting_max}, order_{taken}, thread_{[this, name] {
      pthread_setname_np(pthread_self(), name);
      run();
    }} {}

bool background_worker::submit(std::function<void()> task, std::function<bool()> is_abandoned) {
  const std::lock_guard guard{mutex_};
  if (waiting_.size() >= waiting_max_)
    std::erase_if(waiting_,
                  [](const waiting_task& x) { return x.is_abandoned && x.is_abandoned(); });
  if (is_stopped_ || waiting_.size() >= waiting_max_)
    return false;
  waiting_.insert(order_ == order::newest_first ? waiting_.begin() : waiting_.end(),
                  {std::move(task), std::move(is_abandoned)});
  changed_.notify_one();
  return true;
}

void background_worker::stop() {
  std::deque<waiting_task> dropped;
  {
    const std::lock_guard guard{mutex_};
    is_stopped_ = true;
    dropped.swap(waiting_);
    changed_.notify_one();
  }
  if (thread_.joinable())
    thread_.join();
}

void background_worker::run() {
  for (;;) {
    std::unique_lock guard{mutex_};
    changed_.wait(guard, [this] { return is_stopped_ || !waiting_.empty(); });
    if (is_stopped_)
      return;
    const auto task = std::move(waiting_.front());
    waiting_.pop_front();
    guard.unlock();
    task.run();
  }
}

} // namespace kv
