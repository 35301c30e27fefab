#pragma once

#include "actors/gateway/actor_finder.hpp"
#include "actors/gateway/paths.hpp"
#include "actors/gateway/responses.hpp"
#include "actors/peers/peer_context.hpp"
#include "caucus/http.hpp"

namespace caucus::gateway {

/// Serves `/v1/actors/KIND/NAME/MESSAGE`: a command, a query or a subscription. It runs on the HTTP
/// server's thread and doesn't wait.
void call_actor(const http::exchange_ptr& exchange, actor_finder& finder,
                const peer_context& peers);

/// Answers in the form that the request has asked for: as JSON, or as an event stream.
void refuse_call(http::exchange& exchange, const failure& why);

} // namespace caucus::gateway
