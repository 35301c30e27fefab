#pragma once

#include "apps/kv/protocol/api_error.hpp"

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>

namespace kv {

/// Holds back client requests while the node has no state to serve them from. Requests wait until
/// the gate is first opened or closed; a closed gate refuses them. Thread-safe.
class client_gate {
public:
  using clock = std::chrono::steady_clock;
  using error_callback = std::function<void(const api_error&)>;

  [[nodiscard]] bool is_open() const noexcept { return is_open_; }
  /// Calls either `proceed` or `refuse` once: at once, or later on the thread that opens or closes
  /// the gate.
  void pass(std::function<void()> proceed, error_callback refuse);

  void open() { set_state(std::nullopt); }
  void close(const api_error& error) { set_state(error); }
  /// Refuses the waiting requests that arrived no later than `before`.
  void refuse_waiting(clock::time_point before, const api_error& error);

private:
  struct waiting_request {
    clock::time_point since;
    std::function<void()> proceed;
    error_callback refuse;
  };

  void set_state(std::optional<api_error> close_error);

  std::atomic<bool> is_open_{false};
  std::mutex mutex_; ///< Guards the members below.
  std::optional<api_error> close_error_;
  std::deque<waiting_request> waiting_;
};

} // namespace kv
