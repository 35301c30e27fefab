#pragma once

#include "caucus/detail/classes/calls.hpp"

namespace caucus {

/// The answer to a message: a value, a refusal, "not executed" or "unknown".
template <class T = void>
class response;

template <>
class response<void> {
public:
  explicit response(classes::raw_response raw) : raw_{std::move(raw)} {}

  /// The handler has accepted the message.
  [[nodiscard]] bool ok() const noexcept { return raw_.outcome == outcome::value; }
  explicit operator bool() const noexcept { return ok(); }
  /// The handler has refused the message, or has thrown.
  [[nodiscard]] bool is_refused() const noexcept { return raw_.outcome == outcome::refused; }
  /// The message wasn't executed and never will be, so it is safe to send it again.
  [[nodiscard]] bool is_not_executed() const noexcept {
    return raw_.outcome == outcome::not_executed;
  }
  /// The message may have been executed, or may still be.
  [[nodiscard]] bool is_unknown() const noexcept { return raw_.outcome == outcome::unknown; }

  /// The code of the handler's refusal, or of a failed search or feed. Empty in all other cases.
  [[nodiscard]] const std::string& code() const noexcept { return raw_.failure.code; }
  /// Why there is no value, for people.
  [[nodiscard]] const std::string& message() const noexcept { return raw_.failure.message; }

  /// Prints the value as JSON, or what came instead.
  friend std::ostream& operator<<(std::ostream& out, const response& x) {
    return print(out, x.raw_, x.type_);
  }

protected:
  using outcome = classes::call_outcome;

  classes::raw_response raw_;
  const classes::value_thunks* type_ = nullptr;
};

template <class T>
class response : public response<void> {
public:
  explicit response(classes::raw_response raw) : response<void>{std::move(raw)} {
    type_ = classes::thunks_of<T>;
    if (auto why = ok() ? classes::decode_result(raw_.bytes, value_) : ""; !why.empty())
      raw_ = {.failure = {.message = std::move(why)}};
  }

  /// Throws `std::runtime_error` unless `ok()`.
  const T& operator*() const& {
    if (!ok())
      throw_failure(raw_);
    return value_;
  }
  T operator*() && {
    if (!ok())
      throw_failure(raw_);
    return std::move(value_);
  }
  const T* operator->() const { return &**this; }
  explicit operator bool() const noexcept {
    static_assert(!std::is_same_v<T, bool>, "caucus: as a condition, a response only says whether "
                                            "it has a value: use ok(), or compare it with true");
    return ok();
  }
  /// Without a value it is equal to nothing.
  friend bool operator==(const response& x, const T& value) { return x.ok() && x.value_ == value; }

private:
  T value_{};
};

/// The response to a message that is under way. Destroying it doesn't cancel the message.
template <class T = void>
class future_response {
public:
  explicit future_response(classes::counted_pointer<classes::response_slot> slot)
    : slot_{std::move(slot)} {}

  [[nodiscard]] bool is_ready() const { return classes::is_ready(*slot_); }
  /// Calls `on_response(response<T>)` once, on a thread of the actor system.
  template <class Callback>
  void then(Callback on_response) const {
    call_when_ready(*slot_, classes::make_callback<response<T>>(std::move(on_response)));
  }
  /// Blocks as `actor_ref::call` does.
  response<T> wait() const { return response<T>{classes::wait_for(*slot_)}; }

private:
  classes::counted_pointer<classes::response_slot> slot_;
};

} // namespace caucus
