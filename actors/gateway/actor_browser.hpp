#pragma once

#include "actors/gateway/actor_finder.hpp"
#include "caucus/http.hpp"

namespace caucus::gateway {

inline constexpr std::string_view kinds_path = "/v1/kinds";

/// Serves what operators see of actors: `/v1/kinds`, `/v1/kinds/KIND/actors` and
/// `/v1/kinds/KIND/state`. It runs on the HTTP server's thread and doesn't wait.
void browse_actors(const http::exchange_ptr& exchange, actor_finder& finder);

} // namespace caucus::gateway
