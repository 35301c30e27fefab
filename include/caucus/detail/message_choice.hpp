#pragma once

// Which message of an interface some arguments mean.

#include "caucus/compat.hpp"

#include <caf/message.hpp>

#include <utility>

namespace caucus::handlers {

/// The messages of an interface are overloads of a function. The one that fits is chosen as in a
/// call, so that `deposit_atom_v, 100` finds `deposit(int64_t)`.
template <class Signature>
struct message_of;

template <class Result, class... Args>
struct message_of<spelling::signature<Result, Args...>> {
  using signature = spelling::signature<Result, Args...>;
  using result = Result;

  static message_of choose(Args...);
  template <class... Ts>
  static caf::message make(Ts&&... xs) {
    return caf::make_message(static_cast<Args>(std::forward<Ts>(xs))...);
  }
  /// Calls `use` with the arguments, converted to the message's types.
  template <class F>
  static auto convert(const F& use, const Args&... args) {
    return use(args...);
  }
};

template <class... Signatures>
struct messages_of : message_of<Signatures>... {
  using message_of<Signatures>::choose...;
};

template <class Interface, class... Ts>
concept understands = requires(Ts&&... xs) {
  signatures_of<Interface, messages_of>::choose(std::forward<Ts>(xs)...);
};

template <class Interface, class... Ts>
using chosen_message =
  decltype(signatures_of<Interface, messages_of>::choose(std::declval<Ts>()...));

} // namespace caucus::handlers
