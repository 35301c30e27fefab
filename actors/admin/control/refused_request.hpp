#pragma once

#include "caucus/error.hpp"
#include "caucus/http.hpp"
#include "caucus/messages.hpp"

#include <string>

namespace caucus {

/// `{"error":"no_leader","message":"…"}`, for who wanted to change something.
http::response refused_request(unsigned status, const error& why);

/// What a group has said: that it refuses, or that nobody knows whether it will happen.
http::response refused_request(const outcome& told);
/// It hasn't answered.
http::response refused_request(const caf::error& why);

/// A JSON object of ours, for this moment only.
http::response json_answer(std::string object);

} // namespace caucus
