#pragma once

#include "actors/gateway/actor_finder.hpp"
#include "actors/peers/peer_context.hpp"
#include "caucus/http.hpp"

namespace caucus::gateway {

/// Serves actors over HTTP (docs/reference/http-actors.md): calls, the OpenAPI document, and their
/// states for operators. False: the path is none of these. It doesn't wait, and any thread may call
/// it.
bool serve(const http::exchange_ptr& exchange, actor_finder& finder, const peer_context& peers);

/// Answers the same paths for a node that can't serve anything yet. False: the path is none of
/// them.
bool refuse_while_starting(const http::exchange_ptr& exchange, const std::string& reason);

} // namespace caucus::gateway
