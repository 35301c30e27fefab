#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>

namespace kv {

/// Limits the total memory that a node uses for answers that its clients haven't received yet. When
/// room is needed, stalled clients are disconnected. Thread-safe.
class send_budget : public std::enable_shared_from_this<send_budget> {
public:
  using clock = std::chrono::steady_clock;
  /// A client counts as stalled once it has had unsent bytes for this long without a break.
  static constexpr std::chrono::seconds stall_time{5};

  class share;

  explicit send_budget(uint64_t bytes_max) : bytes_max_{bytes_max} {}

  /// Creates an empty share for a client. Calling `disconnect` must lead to the destruction of the
  /// share.
  std::shared_ptr<share> open(std::function<void()> disconnect);
  /// Whether `bytes` more fit into the budget. If not, disconnects the stalled clients, so a later
  /// call may succeed.
  bool has_room(uint64_t bytes, clock::time_point now);

private:
  struct usage {
    uint64_t bytes = 0;
    clock::time_point since{};
    std::function<void()> disconnect;
  };

  const uint64_t bytes_max_;
  std::mutex mutex_; ///< Guards the members below.
  uint64_t bytes_ = 0;
  std::list<usage> sending_; ///< Clients with unsent bytes, the longest waiting first.
  std::list<usage> idle_;
};

/// One client's part of the budget. The destructor returns its bytes.
class send_budget::share {
public:
  share(std::shared_ptr<send_budget> budget, std::list<usage>::iterator entry)
    : budget_{std::move(budget)}, entry_{entry} {}
  ~share();
  share(const share&) = delete;
  share& operator=(const share&) = delete;

  /// Reserves room for an answer that is yet to be made. If there is no room, empties the share and
  /// returns false.
  bool reserve(uint64_t bytes, clock::time_point now);
  /// Records how many bytes wait to be sent to the client, even if they exceed the budget.
  void set_unsent(uint64_t bytes, clock::time_point now);

private:
  /// The caller must hold the budget's mutex.
  void set_locked(uint64_t bytes, bool is_sending, clock::time_point now);

  const std::shared_ptr<send_budget> budget_;
  const std::list<usage>::iterator entry_;
  bool is_sending_ = false;
};

} // namespace kv
