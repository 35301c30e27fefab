#pragma once

#include "caucus/detail/classes/thunks.hpp"

#include <memory>

namespace caucus::classes {

/// Owns the state of an actor class. Most commands make one, so a small state shares one allocation
/// with its reference count.
class state_box {
public:
  /// A copy of `original`, or the initial state if that is null.
  static std::shared_ptr<void> make(const state_thunks& type, const void* original) {
    auto box = std::make_shared<state_box>(type, original);
    auto* state = box->state_;
    return {std::move(box), state};
  }

  state_box(const state_thunks& type, const void* original) : type_{type} {
    auto space = type.size + type.alignment;
    if (space > sizeof small_)
      large_.resize(space);
    state_ = large_.empty() ? small_ : large_.data();
    std::align(type.alignment, type.size, state_, space);
    if (original != nullptr)
      type.copy(state_, original);
    else
      type.make(state_);
  }
  ~state_box() { type_.destroy(state_); }
  state_box(const state_box&) = delete;
  state_box& operator=(const state_box&) = delete;

private:
  const state_thunks& type_;
  void* state_;
  std::vector<std::byte> large_;
  std::byte small_[136];
};

} // namespace caucus::classes
