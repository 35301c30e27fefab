#pragma once

#include "transport/asio.hpp"

#include <functional>
#include <memory>
#include <thread>

namespace caucus::transport {

/// A thread that runs the handlers of one `io_context`, in the order in which they were posted by
/// any thread. What the handlers use must outlive `stop`.
class io_thread {
public:
  ~io_thread() { stop(); }

  /// `name` appears in lists of the process's threads, and has at most 15 bytes.
  void start(const char* name);
  /// Runs `last` on the thread, drops all other handlers, and ends the thread. Does nothing if the
  /// thread isn't running.
  void stop(std::function<void()> last = {});
  [[nodiscard]] bool is_current() const { return thread_.get_id() == std::this_thread::get_id(); }
  /// Sockets may outlive the thread.
  [[nodiscard]] const std::shared_ptr<asio::io_context>& io() const noexcept { return io_; }

private:
  /// No concurrency hint of 1: with it, Asio holds back what a handler posts until that handler
  /// returns, so what another thread posts later can run first.
  const std::shared_ptr<asio::io_context> io_ = std::make_shared<asio::io_context>();
  std::thread thread_;
};

} // namespace caucus::transport
