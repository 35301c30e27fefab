#pragma once

#include "base/result.hpp"

#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>

namespace caucus {

/// Runs completion callbacks on the thread that has the result, and counts the running ones so that
/// shutdown can wait for them. Thread-safe.
class callback_gate {
public:
  using callback = std::function<void(result<std::string>)>;

  /// Does nothing after `close`.
  template <class F>
  void run(F&& call) {
    const running_scope counted{*this};
    if (!counted.is_open)
      return;
    try {
      call();
    } catch (...) {
      // Callbacks throw only when memory runs out, and the request then gets no response. The
      // exception must not escape, because on a replica's thread it would stop the group.
    }
  }
  void call(const callback& done, result<std::string> response) {
    run([&] { done(std::move(response)); });
  }
  /// Blocks until no callback is running.
  void wait() {
    std::unique_lock guard{mutex_};
    changed_.wait(guard, [this] { return running_ == 0; });
  }
  /// After this returns, no callback is running or will be run.
  void close() {
    {
      const std::lock_guard guard{mutex_};
      is_closed_ = true;
    }
    wait();
  }

private:
  struct running_scope {
    explicit running_scope(callback_gate& gate) : gate_{gate} {
      const std::lock_guard guard{gate_.mutex_};
      is_open = !gate_.is_closed_;
      ++gate_.running_;
    }
    ~running_scope() {
      const std::lock_guard guard{gate_.mutex_};
      --gate_.running_;
      gate_.changed_.notify_all();
    }
    running_scope(const running_scope&) = delete;
    running_scope& operator=(const running_scope&) = delete;

    bool is_open = false;

  private:
    callback_gate& gate_;
  };

  std::mutex mutex_;
  std::condition_variable changed_;
  size_t running_ = 0;
  bool is_closed_ = false;
};

} // namespace caucus
