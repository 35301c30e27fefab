#pragma once

#include "base/result.hpp"

#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>

namespace caucus {

/// Calls those who asked other nodes or replicas for a page, on whatever thread has the answer, and
/// can wait until none is being called. Thread-safe.
class page_callers {
public:
  using callback = std::function<void(result<std::string>)>;

  /// Does nothing after `close`.
  template <class F>
  void run(F&& call) {
    const turn counted{*this};
    if (!counted.is_open)
      return;
    try {
      call();
    } catch (...) {
      // For lack of memory. Whoever asked gets no answer. The thread may be a replica's, whose
      // group would stop.
    }
  }
  void call(const callback& whom, result<std::string> told) {
    run([&] { whom(std::move(told)); });
  }
  void wait() {
    std::unique_lock guard{mutex_};
    changed_.wait(guard, [this] { return running_ == 0; });
  }
  /// When this returns, nobody is called any more.
  void close() {
    {
      const std::lock_guard guard{mutex_};
      is_closed_ = true;
    }
    wait();
  }

private:
  struct turn {
    explicit turn(page_callers& by) : by_{by} {
      const std::lock_guard guard{by_.mutex_};
      is_open = !by_.is_closed_;
      ++by_.running_;
    }
    ~turn() {
      const std::lock_guard guard{by_.mutex_};
      --by_.running_;
      by_.changed_.notify_all();
    }
    turn(const turn&) = delete;
    turn& operator=(const turn&) = delete;

    bool is_open = false;

  private:
    page_callers& by_;
  };

  std::mutex mutex_;
  std::condition_variable changed_;
  size_t running_ = 0;
  bool is_closed_ = false;
};

} // namespace caucus
