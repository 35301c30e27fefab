#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>

namespace caucus::records {

/// The memory that the caches of a node's machines share. Each takes what it needs. Beyond the
/// limit, those that hold most are asked to give theirs back. Thread-safe.
class memory_pool {
public:
  class share;
  /// Makes an idle holder look at `share::should_release`. It is called on any thread, and perhaps
  /// after the share has ended.
  using waker = std::function<void()>;

  explicit memory_pool(uint64_t limit) noexcept : limit_{limit} {}

  [[nodiscard]] uint64_t used() const noexcept { return used_.load(std::memory_order_relaxed); }
  [[nodiscard]] bool has_room_for(uint64_t bytes) const noexcept {
    return used() + bytes <= limit_;
  }

private:
  void ask_largest(const share& caller);

  const uint64_t limit_;
  std::atomic<uint64_t> used_{0};
  std::atomic<uint64_t> promised_{0}; ///< What those who were asked will give back.
  std::mutex mutex_;
  std::list<share*> holders_; ///< Guarded by `mutex_`.
};

/// What one cache holds. One thread at a time.
class memory_pool::share {
public:
  /// The `cost` of what can't be given back.
  static constexpr uint64_t never_asked = 0;

  /// Without a pool there is no limit. A cache that is `cost` times as expensive to fill again is
  /// asked only once it is so many times larger than the others.
  explicit share(std::shared_ptr<memory_pool> pool, uint64_t cost = 1);
  ~share();
  share(const share&) = delete;
  share& operator=(const share&) = delete;

  void set_waker(waker wake);
  /// Small changes aren't counted, so this is cheap.
  void set_bytes(uint64_t bytes) {
    if (bytes / step_ != counted_.load(std::memory_order_relaxed) / step_)
      count(bytes);
  }
  [[nodiscard]] bool should_release() const noexcept {
    return promised_.load(std::memory_order_relaxed) != 0;
  }
  /// The holder has given back what it could.
  void on_released(uint64_t bytes_left);

private:
  friend memory_pool;

  void count(uint64_t bytes);

  const std::shared_ptr<memory_pool> pool_;
  const uint64_t cost_;
  const uint64_t step_;
  std::atomic<uint64_t> counted_{0};
  std::atomic<uint64_t> promised_{0};
  // Guarded by the pool's mutex.
  waker wake_;
  std::list<share*>::iterator place_;
};

} // namespace caucus::records
