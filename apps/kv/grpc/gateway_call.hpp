#pragma once

#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/protocol/json_fields.hpp"
#include "transport/http/exchange.hpp"

namespace kv {

/// Presents a request to the JSON gateway as a gRPC call, and translates the responses back.
/// @returns null, after it has responded, if `body` doesn't fit the call's request.
rpc::call_ptr make_gateway_call(const caucus::http::exchange_ptr& exchange,
                                const etcd_service::method& method, const json& body);

} // namespace kv
