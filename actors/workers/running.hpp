#pragma once

#include <utility>

namespace caucus {

/// Tells which actor of a class this thread runs, for as long as the object lives. Handlers that
/// ask for it capture nothing, so that thousands of actors can share one behavior: CAF's takes 40
/// bytes for each handler.
template <class Actor>
class running {
public:
  explicit running(Actor& actor) noexcept : outer_{std::exchange(current_, &actor)} {}
  ~running() { current_ = outer_; }
  running(const running&) = delete;
  running& operator=(const running&) = delete;

  /// Precondition: this thread runs such an actor.
  [[nodiscard]] static Actor& actor() noexcept { return *current_; }

private:
  static inline thread_local Actor* current_ = nullptr;
  Actor* outer_;
};

} // namespace caucus
