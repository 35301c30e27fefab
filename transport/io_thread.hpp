#pragma once

#include "transport/asio.hpp"
#include "transport/ready_events.hpp"

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

namespace caucus::transport {

/// A thread that runs the handlers of one `io_context`, in the order in which they were posted by
/// any thread. What the handlers use must outlive `stop`.
class io_thread final : private replaceable_thread {
public:
  /// Unlike `stop`, this also waits for a thread that was replaced.
  ~io_thread();

  /// `name` is a literal of at most 15 bytes, which appears in lists of the process's threads.
  void start(const char* name);
  /// Runs `last` on the thread, drops all other handlers, and ends the thread. Does nothing if the
  /// thread isn't running.
  void stop(std::function<void()> last = {});
  [[nodiscard]] bool is_current() const;
  /// Sockets may outlive the thread.
  [[nodiscard]] const std::shared_ptr<asio::io_context>& io() const noexcept { return io_; }

private:
  friend bool run_after_ready_events(std::function<void(replaceable_thread*)> work);

  void replace() noexcept override;
  [[nodiscard]] std::thread make_thread();
  void run();
  void run_replaceable(const std::function<void(replaceable_thread*)>& work);

  /// No concurrency hint of 1: with it, Asio holds back what a handler posts until that handler
  /// returns, so what another thread posts later can run first.
  const std::shared_ptr<asio::io_context> io_ = std::make_shared<asio::io_context>();
  const char* name_ = "";
  bool is_stopping_ = false;                     ///< Only handlers use it.
  std::atomic<bool> is_replaced_running_{false}; ///< There is at most one such thread.
  std::mutex mutex_;                             ///< Guards what follows.
  std::condition_variable ended_;
  bool has_ended_ = false; ///< No thread runs handlers any more.
  std::thread thread_;
  std::thread replaced_;
};

} // namespace caucus::transport
