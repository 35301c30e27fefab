#pragma once

#include "actors/gateway/actor_finder.hpp"
#include "actors/messages/node_context.hpp"
#include "caucus/http.hpp"

namespace caucus::gateway {

/// Serves actors over HTTP (docs/http.md): calls, the OpenAPI document, and their states for
/// operators. False: the path is none of these. It doesn't wait, and any thread may call it.
bool serve(const http::exchange_ptr& exchange, actor_finder& finder, const node_context& node);

} // namespace caucus::gateway
