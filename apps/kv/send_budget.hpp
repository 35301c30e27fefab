#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>

namespace kv {

/// Limits the bytes that a node holds for all its clients together, in answers that they haven't
/// taken yet. When room is needed, clients that have stalled are disconnected. Thread-safe.
class send_budget : public std::enable_shared_from_this<send_budget> {
public:
  using clock = std::chrono::steady_clock;
  /// A client has stalled if it hasn't taken all of its bytes for this long.
  static constexpr std::chrono::seconds stall_time{5};

  class share;

  explicit send_budget(uint64_t bytes_max) : bytes_max_{bytes_max} {}

  /// A client's share, which is empty at first. `disconnect` has to lead to the share's end.
  std::shared_ptr<share> open(std::function<void()> disconnect);
  /// If there isn't, stalled clients are disconnected, and there may be room soon.
  bool has_room(uint64_t bytes, clock::time_point now);

private:
  struct holding {
    uint64_t bytes = 0;
    clock::time_point since{};
    std::function<void()> disconnect;
  };

  const uint64_t bytes_max_;
  std::mutex mutex_; ///< Guards what follows.
  uint64_t bytes_ = 0;
  std::list<holding> sending_; ///< Those that may stall, the oldest first.
  std::list<holding> others_;
};

class send_budget::share {
public:
  share(std::shared_ptr<send_budget> of, std::list<holding>::iterator own)
    : of_{std::move(of)}, own_{own} {}
  ~share();
  share(const share&) = delete;
  share& operator=(const share&) = delete;

  /// For an answer that doesn't exist yet. False, and the share is empty, if there is no room.
  bool reserve(uint64_t bytes, clock::time_point now);
  /// So many bytes wait for the client, whether there is room or not.
  void set_waiting(uint64_t bytes, clock::time_point now);

private:
  /// Holding the lock.
  void set(uint64_t bytes, bool is_sending, clock::time_point now);

  const std::shared_ptr<send_budget> of_;
  const std::list<holding>::iterator own_;
  bool is_sending_ = false;
};

} // namespace kv
