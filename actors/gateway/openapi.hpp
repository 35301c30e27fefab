#pragma once

#include "actors/gateway/actor_finder.hpp"

namespace caucus::gateway {

/// The OpenAPI 3.1 document of all messages that this node's program exposes.
std::string openapi_document(const actor_finder& finder, const std::string& cluster_name);

} // namespace caucus::gateway
