#pragma once

#include <type_traits>
#include <utility>

namespace caucus {

template <class Signature>
class thunk;

/// A function pointer, or one together with an object that outlives it. Each replica copies a
/// dozen of these, so they are half as large as a `std::function`.
template <class Result, class... Args>
class thunk<Result(Args...)> {
public:
  using function = Result (*)(Args...);

  thunk(function plain = nullptr) : plain_{plain} {}
  template <class F>
  requires std::is_convertible_v<F, function> thunk(F plain) : plain_{plain} {}

  /// Calls `Function(object, args...)`.
  template <auto Function, class Object>
  static thunk bind(const Object& object) {
    thunk made;
    made.object_ = &object;
    made.bound_ = [](const void* bound, Args... args) -> Result {
      return Function(*static_cast<const Object*>(bound), std::forward<Args>(args)...);
    };
    return made;
  }

  Result operator()(Args... args) const {
    return object_ != nullptr ? bound_(object_, std::forward<Args>(args)...)
                              : plain_(std::forward<Args>(args)...);
  }
  explicit operator bool() const noexcept { return object_ != nullptr || plain_ != nullptr; }
  bool operator==(std::nullptr_t) const noexcept { return !*this; }

private:
  const void* object_ = nullptr;
  union {
    function plain_;
    Result (*bound_)(const void*, Args...);
  };
};

} // namespace caucus
