#pragma once

#include <caf/resumable.hpp>

#include <functional>
#include <span>

namespace caucus {

/// An actor that a `stand_in` may run.
class runs_anywhere {
public:
  /// Whether its next turn will wait for nothing and run no code of the application, other than
  /// the logger. Asked only while the actor is queued.
  [[nodiscard]] virtual bool is_quick() const noexcept = 0;

protected:
  ~runs_anywhere() = default;
};

/// Saves waking a thread (docs/adr/0028). While this lives, its thread doesn't wake the first idle
/// worker to which it gives a quick actor. The destructor runs that worker's queue instead, so the
/// thread must hold no lock then. Lives on the stack of one of the node's own threads.
class stand_in {
public:
  /// The worker's own thread gets what is left after so many turns of so many messages each.
  static constexpr size_t turns_max = 8;
  static constexpr size_t messages_per_turn = 8;

  stand_in() noexcept;
  ~stand_in();
  stand_in(const stand_in&) = delete;
  stand_in& operator=(const stand_in&) = delete;

  // For workers.

  /// Whether this thread will call `serve`, which runs the queue that begins with `first`.
  static bool takes(const caf::resumable& first, std::function<void()> serve);
  /// The one that runs a queue on this thread; null: none does.
  static stand_in* serving() noexcept;
  /// Whether there are jobs, and it runs them, too.
  bool goes_on_with(std::span<caf::resumable* const> jobs) noexcept;

private:
  std::function<void()> serve_;
  bool is_serving_ = false;
  size_t turns_ = 0;
};

} // namespace caucus
