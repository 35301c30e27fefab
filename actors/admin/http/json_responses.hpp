#pragma once

#include "caucus/error.hpp"
#include "caucus/http.hpp"
#include "caucus/messages.hpp"

#include <string>

namespace caucus {

/// Returns an error response with a body such as `{"error":"no_leader","message":"…"}`.
http::response error_response(unsigned status, const error& failure);

/// For a request that the group rejected, or whose outcome is unknown (status 504).
http::response error_response(const outcome& ended);
/// For a request to the group's actor that timed out or could not be delivered.
http::response error_response(const caf::error& failure);

/// For the reason why this node has no replica that could take a request.
http::response no_replica_response(const error& failure);

/// Returns a JSON response that clients must not cache.
http::response json_response(std::string object);

} // namespace caucus
