#pragma once

#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/node_view.hpp"
#include "actors/cluster/health/health_board.hpp"

#include <nlohmann/json_fwd.hpp>

namespace caucus {

namespace cluster {
class service;
}

// The verdicts on groups, as the admin API shows them.

/// Serves `GET /v1/health`.
void show_health(const node_view& node, const admin_request& request, cluster::service& service);

/// The latest verdict on a group; nothing if this node has none.
std::optional<health_verdict> find_verdict(const node_view& node, const std::string& group);

/// Adds the fields `health` and `reasons`. Without a verdict the health is `unknown`.
void add_verdict(nlohmann::ordered_json& to, const std::optional<health_verdict>& verdict);

/// The counts of groups by health, the catalog's health and `is_complete`.
nlohmann::ordered_json describe_health(const cluster::health_board::summary& summary);

/// Such as "is degraded: node_disconnected".
std::string to_phrase(const health_verdict& verdict);

} // namespace caucus
