#pragma once

#include "actors/gateway/actor_finder.hpp"
#include "actors/messages/node_context.hpp"
#include "caucus/http.hpp"

namespace caucus::gateway {

inline constexpr std::string_view actors_root = "/v1/actors/";

/// Serves `/v1/actors/KIND/NAME/MESSAGE`: a command, a query or a subscription. It runs on the HTTP
/// server's thread and doesn't wait.
void call_actor(const http::exchange_ptr& exchange, actor_finder& finder, const node_context& node);

} // namespace caucus::gateway
