#pragma once

#include "caucus/http.hpp"
#include "transport/http/media_type.hpp"

namespace caucus::gateway {

inline constexpr std::string_view actors_root = "/v1/actors/";
inline constexpr std::string_view openapi_path = "/v1/openapi.json";

inline bool is_subscription(const http::exchange& x) {
  return x.asked().method == "GET" && x.asked().path.starts_with(actors_root)
         && http::accepts_by_name(x.header("Accept"), "text/event-stream");
}

} // namespace caucus::gateway
