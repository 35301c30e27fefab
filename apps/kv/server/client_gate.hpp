#pragma once

#include "apps/kv/etcd/refusal.hpp"

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>

namespace kv {

/// Keeps clients from a node that has no state to serve them from. Until the gate is first opened,
/// their requests wait. Thread-safe.
class client_gate {
public:
  using clock = std::chrono::steady_clock;
  using on_refusal = std::function<void(const refusal&)>;

  [[nodiscard]] bool is_open() const noexcept { return is_open_; }
  /// Calls one of the two, once: now, or on the thread that opens or closes the gate.
  void pass(std::function<void()> proceed, on_refusal refuse);

  void open() { settle(std::nullopt); }
  void close(const refusal& why) { settle(why); }
  /// Refuses the requests that came before this time.
  void refuse_waiting(clock::time_point before, const refusal& why);

private:
  struct waiting_request {
    clock::time_point since;
    std::function<void()> proceed;
    on_refusal refuse;
  };

  void settle(std::optional<refusal> why_closed);

  std::atomic<bool> is_open_{false};
  std::mutex mutex_; ///< Guards what follows.
  std::optional<refusal> why_closed_;
  std::deque<waiting_request> waiting_;
};

} // namespace kv
