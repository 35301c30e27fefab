#pragma once

#include "actors/admin/http/callback_gate.hpp"
#include "caucus/messages.hpp"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>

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
  using callback = std::function<void(const replica_answer&)>;

  replica_inspector() : gate_{std::make_shared<callback_gate>()} {}
  ~replica_inspector() { close(); }
  replica_inspector(const replica_inspector&) = delete;
  replica_inspector& operator=(const replica_inspector&) = delete;

  /// Calls `done` once, on any thread. `done` must neither block nor throw, and isn't called after
  /// `close`.
  void query(const group_actor& replica, std::chrono::milliseconds timeout, callback done);
  /// After this returns, no callback is running or will be called.
  void close();

private:
  class collector;

  std::shared_ptr<callback_gate> gate_;
};

} // namespace caucus
