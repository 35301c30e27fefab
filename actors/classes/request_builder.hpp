#pragma once

#include "actors/message_state/call_formats.hpp"
#include "caucus/detail/classes/request_body.hpp"

namespace caucus {

/// Makes the outside calls of handlers and of workflows.
struct request_builder {
  static messaging::stored_request make(const classes::request_head& head, raw_body body);
  static void set_key(messaging::stored_request& request, std::string_view key);
  static void add_header(messaging::stored_request& request, std::string name, std::string value);
};

} // namespace caucus
