#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

namespace kv::port {

class http2_stream;

/// The streams that have work for the HTTP/2 thread. That thread is woken once for all streams
/// that are added before it takes them. Thread-safe; streams keep the queue after the server ends.
class stream_queue {
public:
  using streams = std::vector<std::shared_ptr<http2_stream>>;

  explicit stream_queue(std::function<void()> wake) : wake_{std::move(wake)} {}

  void add(std::shared_ptr<http2_stream> stream) {
    const std::lock_guard guard{mutex_};
    if (!wake_)
      return;
    waiting_.push_back(std::move(stream));
    if (waiting_.size() == 1)
      wake_();
  }

  /// Swaps the waiting streams into `empty`, so that both vectors keep their memory.
  void take(streams& empty) {
    const std::lock_guard guard{mutex_};
    waiting_.swap(empty);
  }

  /// From now on, streams are ignored and nobody is woken.
  void close() {
    streams dropped;
    const std::lock_guard guard{mutex_};
    wake_ = nullptr;
    waiting_.swap(dropped);
  }

private:
  std::mutex mutex_; ///< Guards the members below.
  std::function<void()> wake_;
  streams waiting_;
};

} // namespace kv::port
