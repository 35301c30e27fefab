#include "actors/workflows/function_thread.hpp"

#include "actors/workers/worker.hpp"
#include "actors/workflows/overflow_report.hpp"

namespace caucus::workflows {

function_thread::~function_thread() {
  {
    const std::lock_guard guard{mutex_};
    is_stopping_ = true;
  }
  has_changed_.notify_one();
  thread_.join();
}

void function_thread::run(const job& work) {
  constexpr std::chrono::milliseconds short_job{10};
  {
    const std::lock_guard guard{mutex_};
    job_ = &work;
  }
  has_changed_.notify_one();
  const auto is_done = [this] { return job_ == nullptr; };
  std::unique_lock lock{mutex_};
  if (!has_changed_.wait_for(lock, short_job, is_done)) {
    worker::step_aside();
    has_changed_.wait(lock, is_done);
  }
  if (thrown_)
    std::rethrow_exception(std::exchange(thrown_, nullptr));
}

void function_thread::serve(std::shared_ptr<records::memory_pool> pool,
                            records::memory_pool::waker wake) {
  ::pthread_setname_np(::pthread_self(), "caucus.workflow");
  const overflow_report report;
  execution_cache cache{std::move(pool), std::move(wake)};
  for (;;) {
    std::unique_lock lock{mutex_};
    has_changed_.wait(lock, [this] { return job_ != nullptr || is_stopping_; });
    if (is_stopping_)
      return;
    const auto& work = *job_;
    lock.unlock();
    std::exception_ptr thrown;
    try {
      work(cache);
    } catch (...) {
      thrown = std::current_exception();
    }
    lock.lock();
    thrown_ = std::move(thrown);
    job_ = nullptr;
    lock.unlock();
    has_changed_.notify_one();
  }
}

} // namespace caucus::workflows
