#pragma once

// How an HTTP connection becomes a WebSocket (RFC 6455, section 4).

#include "base/endpoint.hpp"
#include "base/result.hpp"

#include <functional>
#include <string>
#include <string_view>

namespace caucus::websocket {

/// Where a node's port takes WebSockets.
inline constexpr std::string_view frames_path = "/v1/frames";

/// Random, for one request.
std::string make_key();
std::string write_request(const endpoint& to, std::string_view key);

/// A request's header by its name; empty if there is none.
using header_lookup = std::function<std::string_view(std::string_view)>;

/// The response that accepts a request. The error is worded for the client.
result<std::string> write_acceptance(std::string_view method, const header_lookup& header);

/// The length of the response that accepts the request with this key; 0 if more bytes are needed.
result<size_t> read_acceptance(std::string_view bytes, const std::string& key);

} // namespace caucus::websocket
