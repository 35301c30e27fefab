#pragma once

#include "actors/admin/http/callback_gate.hpp"
#include "caucus/messages.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

namespace caucus {

/// What a replica reported before the timeout. A part that didn't arrive in time is empty.
struct replica_answer {
  std::optional<group_members> members;
  std::optional<group_status> status; ///< Needs the state machine, so it is empty if that is busy.
};

/// Queries local replicas without blocking, for the HTTP threads. It needs neither a thread of its
/// own nor the application's scheduler, which may be the part that hangs. Thread-safe.
class replica_inspector {
public:
  using callback = std::function<void(std::vector<replica_answer>)>;

  replica_inspector() : gate_{std::make_shared<callback_gate>()} {}
  ~replica_inspector() { close(); }
  replica_inspector(const replica_inspector&) = delete;
  replica_inspector& operator=(const replica_inspector&) = delete;

  enum class scope : uint8_t { members, all };

  /// Calls `done` once, on any thread, with one answer for each of `replicas` in the same order.
  /// `done` must neither block nor throw, and isn't called after `close`.
  void query(const std::vector<group_actor>& replicas, scope wanted,
             std::chrono::milliseconds timeout, callback done);
  /// Calls `done` after the delay. `any_replica` only provides the actor system.
  void wait(const group_actor& any_replica, std::chrono::milliseconds delay,
            std::function<void()> done);
  /// After this returns, no callback is running or will be called.
  void close();

private:
  class collector;

  /// Creates a collector that calls `done` after `requests` responses or after the timeout.
  caf::strong_actor_ptr collect(const group_actor& any_replica, size_t replicas, size_t requests,
                                std::chrono::milliseconds timeout, callback done);

  std::shared_ptr<callback_gate> gate_;
};

} // namespace caucus
