#pragma once

// From a request's JSON to the arguments of a message, as the log has them.

#include "actors/gateway/responses.hpp"

namespace caucus::gateway {

using read_arguments = std::variant<std::string, failure>;

/// Replacements for `EventSource` add this parameter to the URL when they reconnect.
inline constexpr std::string_view last_event_parameter = "lastEventId";

/// An empty body stands for `{}`.
read_arguments arguments_from_body(const exposed_message& message, std::string_view body);
/// Named arguments are parameters of the query: strings as they are, everything else as JSON.
/// The parameter `arguments` takes all of them instead, in the form of a body.
read_arguments arguments_from_query(const exposed_message& message, std::string_view query);

} // namespace caucus::gateway
