#pragma once

// Whom a handler sends messages to with `effects::tell` and `effects::ask`.

#include "caucus/detail/handler_values.hpp"

#include <string>

#include <utility>

namespace caucus {

/// The address of a replicated actor with this interface. Unlike a handle, it means the same on
/// every replica.
template <class Interface>
struct actor_address {
  std::string kind; ///< Empty: `name` is that of a group.
  std::string name;
};

/// A named actor (`node::offer_actors`).
template <class Interface>
[[nodiscard]] actor_address<Interface> named(std::string kind, std::string name) {
  // An empty kind must not turn a name from outside into the name of a group.
  return {kind.empty() ? "/" : std::move(kind), std::move(name)};
}

/// A placed group (KIND/NAME), or an actor from `node::spawn_replicated`.
template <class Interface>
[[nodiscard]] actor_address<Interface> group_named(std::string name) {
  return {{}, std::move(name)};
}

namespace handlers {

/// A message as it is stored. An empty name stands for no message.
struct encoded_message {
  std::string name{};      ///< Such as `deposit(int64)`.
  std::string arguments{}; ///< As `archive_writer` writes them.
};

template <class F>
auto inspect(F& f, encoded_message& x) {
  return f(x.name, x.arguments);
}

/// `Appended`: the types of arguments that somebody adds to the bytes later.
template <class... Appended, class... Args>
encoded_message encode_message(const type_versions* limits, const Args&... args) {
  static const auto name = name_of(static_cast<list<Args..., Appended...>*>(nullptr));
  encoded_message encoded{name};
  if (auto failed = archive_writer{encoded.arguments, nullptr, limits}(args...))
    throw std::runtime_error{"the arguments of " + name + " can't be written"};
  if (loses_fields(limits, encoded.arguments, args...))
    has_lost_field = true;
  return encoded;
}

/// What a handler has asked for with `tell` or `ask`.
struct addressed_message {
  std::string kind{}; ///< Of the receiver; empty: it is a group.
  std::string name{};
  encoded_message content{};
  encoded_message on_result{}; ///< For the sender. The result is appended to its arguments.
  encoded_message on_error{};  ///< For the sender. The error's text is appended.
};

template <class F>
auto inspect(F& f, addressed_message& x) {
  return f(x.kind, x.name, x.content, x.on_result, x.on_error);
}

} // namespace handlers
} // namespace caucus
