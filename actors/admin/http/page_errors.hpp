#pragma once

#include "base/result.hpp"
#include "caucus/http.hpp"

namespace caucus {

/// Converts an error to a response with a matching status and a body such as
/// `{"error":"no_such_group","message":"…"}`.
http::response to_response(const error& failure);

/// The inverse of `to_response`, for another node's error response.
error to_error(uint64_t status, std::string_view body);

} // namespace caucus
