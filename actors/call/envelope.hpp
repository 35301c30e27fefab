#pragma once

#include "actors/call/own_commands.hpp"

#include <array>

namespace caucus {

namespace commands {

// Each of these begins an optional part of a call. They follow each other in this order.
inline constexpr own_command keyed{15};
inline constexpr own_command named{6};
inline constexpr own_command visitor{32};

} // namespace commands

/// Makes a command safe to repeat: a repetition executes nothing, and gets the first result.
struct idempotency_key {
  std::string_view text;
  uint64_t timeout_ms = 0; ///< How long the key is remembered, by the log's time.
};

/// A client's command or query for a handler. It refers to the bytes that it was parsed from.
struct call_envelope {
  std::optional<idempotency_key> key{};
  std::optional<std::string_view> actor{}; ///< Only in a shard.
  std::string_view visitor{};              ///< An encoded `visitor`. Empty for a trusted sender.
  uint32_t message = 0;                    ///< The id of a `handler_row`.
  std::string_view arguments{};
  /// What `parse` has read besides the key and the visitor: two pieces that identify a repetition.
  std::array<std::string_view, 2> request_bytes{};

  /// Nothing for Caucus's own commands and queries, and for bytes that are too short.
  static std::optional<call_envelope> parse(std::string_view bytes);
  [[nodiscard]] std::string encode() const;
  /// The call as a trusted sender would have made it, and without a key.
  [[nodiscard]] call_envelope bare() const {
    return {.actor = actor, .message = message, .arguments = arguments};
  }
};

// The encoded parts, for a sender that uses one of them in many calls.
std::string keyed_prefix(std::string_view key, uint64_t timeout_ms);
std::string named_prefix(std::string_view actor);
std::string visitor_prefix(std::string_view encoded);

/// Encodes a typed message. `prefix` says which actor of a shard it is for.
shared_bytes encode_request(const handler_row& row, const spelling::content& asked,
                            std::string_view prefix = {});

} // namespace caucus
