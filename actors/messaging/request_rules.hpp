#pragma once

#include "actors/messaging/call_formats.hpp"

namespace caucus::messaging {

inline constexpr std::string_view destination_name_rule =
  "a destination's name has 1 to 64 lower-case letters, digits, '_' and '-'";

bool is_destination_name(std::string_view name);
/// Whether the text can be in a request line, and has no fragment.
bool is_url_text(std::string_view text);
/// Whether the text begins with `http://` or `https://`, in any case.
bool has_http_scheme(std::string_view text);

// These return an empty text if they have no objection. They never quote a value.

/// `name` is in lower case.
std::string objection_to_header(std::string_view name, std::string_view value);
std::string objection_to_request(const handlers::addressed_message& call);

inline constexpr std::string_view receiver_id_rule =
  "a receiver's id has 1 to 1,024 bytes of UTF-8";
bool is_receiver_id(std::string_view id);

} // namespace caucus::messaging
