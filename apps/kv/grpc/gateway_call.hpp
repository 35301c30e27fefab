#pragma once

// etcd's JSON gateway: each request over HTTP is presented as a gRPC call.

#include "apps/kv/protocol/call.hpp"
#include "transport/http/exchange.hpp"

namespace kv {

/// Returns what follows `/v3/` or one of its older spellings, or nothing for any other path.
std::optional<std::string_view> gateway_path(std::string_view path);

/// `path` is from `gateway_path`. The call translates its responses to JSON.
/// @returns null, after it has responded, if the request is no valid call.
rpc::call_ptr make_gateway_call(const caucus::http::exchange_ptr& exchange, std::string_view path);

/// The gateway's response to an unknown path.
void answer_not_found(const caucus::http::exchange_ptr& exchange);

} // namespace kv
