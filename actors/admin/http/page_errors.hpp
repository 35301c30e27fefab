#pragma once

#include "base/result.hpp"
#include "caucus/http.hpp"

namespace caucus {

/// What a page answers that can't be made: `{"error":"no_such_group","message":"…"}`, with the
/// status that fits.
http::response to_response(const error& why);

/// What a node meant that answered so.
error to_error(uint64_t status, std::string_view body);

} // namespace caucus
