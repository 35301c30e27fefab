#pragma once

#include "actors/messaging/call_formats.hpp"
#include "actors/modules/dead_letters/commands.hpp"
#include "base/hex.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

/// A dead letter as the admin API shows it.
inline nlohmann::json describe_dead_letter(const messaging::dead_letter& letter) {
  using messaging::actor_path;
  constexpr size_t shown_argument_bytes = 256;
  const auto& message = letter.content.message;
  const std::string_view arguments{message.content.arguments};
  auto name = message.content.name;
  if (messaging::is_outside_call(message)) {
    const auto request = messaging::request_in(message);
    name = request.method + " " + request.target.substr(0, shown_argument_bytes) + " (key "
           + request.key + ")";
  }
  return {{"id", letter.id},
          {"from", actor_path(letter.content.sender_kind, letter.content.sender_name)},
          {"to", actor_path(message.kind, message.name)},
          {"message", name},
          {"arguments_hex", to_hex(arguments.substr(0, shown_argument_bytes))},
          {"argument_bytes", arguments.size()},
          {"reason", letter.reason},
          {"is_in_doubt", letter.is_in_doubt},
          {"since_ms", letter.since_ns / 1'000'000}};
}

} // namespace caucus
