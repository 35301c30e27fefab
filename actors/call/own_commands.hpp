#pragma once

#include "actors/messaging/formats.hpp"
#include "caucus/detail/handler_table.hpp"

namespace caucus {

// Commands and queries of a replicated actor that are no message of its interface
// (docs/internals/typed-values.md).

/// They begin like this: no message has the id 0.
inline constexpr std::string_view own_prefix{"\0\0\0\0", 4};

/// The byte that follows. Each module defines its own in `commands`.
enum class own_command : char {};

namespace commands {

/// Only the prefix. As a command it changes nothing, and as a query it asks for the whole state.
inline constexpr own_command nothing{0};

} // namespace commands

/// The byte behind the prefix. A call has one too, unless it is only a message's id and arguments.
inline std::optional<own_command> own_command_in(std::string_view bytes) {
  if (!bytes.starts_with(own_prefix))
    return std::nullopt;
  return bytes == own_prefix ? commands::nothing : own_command{bytes[own_prefix.size()]};
}

inline bool is_own(const shared_bytes& command, own_command id) {
  return own_command_in(command.view()) == id;
}

/// What stands before the body.
inline std::string head_of(own_command id) {
  return std::string{own_prefix} + static_cast<char>(id);
}

shared_bytes encode_own(own_command id, const auto& body) {
  auto bytes = head_of(id);
  if (archive_writer{bytes}(body))
    throw std::runtime_error{"one of Caucus's own commands can't be written"};
  return shared_bytes::copy_of(bytes);
}

inline shared_bytes encode_nothing() { return shared_bytes::copy_of(own_prefix); }

template <class Body>
std::optional<Body> try_body_of(std::string_view command) {
  return messaging::try_decode<Body>(command.substr(own_prefix.size() + 1));
}

/// Throws `unreadable_command`.
template <class Body>
Body body_of(std::string_view command) {
  auto body = try_body_of<Body>(command);
  if (!body)
    throw unreadable_command{"one of Caucus's own commands doesn't decode"};
  return *std::move(body);
}

} // namespace caucus
