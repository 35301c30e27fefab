#pragma once

#include <cstddef>
#include <cstdint>

namespace caucus {

// These values are part of the wire format: only append new ones.
/// Identifies the type of a client's request.
enum class request_tag : uint8_t {
  handlers = 1,
  members = 2,
  open_session = 3,
  close_session = 4,
  commands = 5,
  queries = 6,
  page = 7,
};
/// Identifies the type of a node's answer.
enum class answer_tag : uint8_t {
  refused = 0,
  handlers = 1,
  members = 2,
  outcome = 3,
  outcomes = 4,
  ended = 5,
  page = 6,
};

/// The lengths of the msgpack arrays that encode these structures.
inline constexpr size_t command_fields = 5;
inline constexpr size_t outcome_fields = 9;
inline constexpr size_t member_fields = 5;

} // namespace caucus
