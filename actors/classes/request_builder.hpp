#pragma once

#include "actors/messaging/call_formats.hpp"
#include "caucus/detail/classes/request_body.hpp"

namespace caucus {

/// Makes the outside calls of handlers and of workflows.
struct request_builder {
  static messaging::stored_request make(const classes::request_head& head, raw_body body);
  static void change(messaging::stored_request& request, classes::request_option which,
                     std::string_view text, std::string_view value);
};

} // namespace caucus
