#pragma once

#include "actors/workers/worker.hpp"

#include <shared_mutex>

namespace caucus {

/// The home of actors that may outlive the node. Such an actor runs on the worker that has sent it
/// a message, otherwise on its host, and after `close` on the application's scheduler. Thread-safe.
class guest_queue final : public spelling::own_run_queue {
public:
  guest_queue(caf::actor_system& system, spelling::run_queue& host)
    : own_run_queue{system}, host_{&host} {}

  void exec_later(caf::resumable* job) override {
    if (worker::run_after_turn(job))
      return;
    const std::shared_lock guard{mutex_};
    if (host_ != nullptr)
      spelling::run_later(*host_, job);
    else
      spelling::run_later(system(), job);
  }

  /// Call this before the host stops.
  void close() {
    const std::unique_lock guard{mutex_};
    host_ = nullptr;
  }

private:
  std::shared_mutex mutex_;
  spelling::run_queue* host_;
};

} // namespace caucus
