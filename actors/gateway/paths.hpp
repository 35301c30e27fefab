#pragma once

#include "caucus/http.hpp"
#include "transport/http/media_type.hpp"

namespace caucus::gateway {

inline constexpr std::string_view actors_root = "/v1/actors/";
inline constexpr std::string_view search_root = "/v1/search/";
inline constexpr std::string_view subscriptions_path = "/v1/subscriptions";
inline constexpr std::string_view openapi_path = "/v1/openapi.json";

/// Whether the role `caller` may use this path.
inline bool is_for_callers(std::string_view path) {
  return path.starts_with(actors_root) || path.starts_with(search_root)
         || path == subscriptions_path || path == openapi_path;
}

inline bool is_subscription(const http::exchange& x) {
  const auto& request = x.asked();
  return request.method == "GET"
         && (request.path == subscriptions_path
             || (request.path.starts_with(actors_root)
                 && http::prefers_to_json(x.header("Accept"), "text/event-stream")));
}

} // namespace caucus::gateway
