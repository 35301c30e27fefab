// The routes of `control_api` that list and change the nodes and groups in the catalog.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/admin_request.hpp"
#include "actors/admin/http/json_responses.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/admin/status/cluster_report.hpp"
#include "actors/cluster/service.hpp"
#include "transport/http/percent.hpp"

namespace caucus {

namespace {

using cluster::group_verb;
using cluster::node_request;

constexpr auto node_verbs =
  std::to_array<std::pair<std::string_view, node_request>>({{"drain", node_request::drain},
                                                            {"leave", node_request::leave},
                                                            {"remove", node_request::remove},
                                                            {"keep", node_request::keep}});
constexpr auto placed_group_verbs =
  std::to_array<std::pair<std::string_view, group_verb>>({{"begin", group_verb::begin},
                                                          {"configure", group_verb::configure},
                                                          {"close", group_verb::close},
                                                          {"delete", group_verb::erase},
                                                          {"hold", group_verb::hold},
                                                          {"release", group_verb::release}});

} // namespace

bool control_api::serve_cluster(const http::exchange_ptr& exchange) const {
  const auto& path = exchange->asked().path;
  const auto node_route = match_verb(path, "/v1/nodes/", node_verbs);
  const auto group_route = match_verb(path, "/v1/groups/", placed_group_verbs);
  const bool is_read = path == "/v1/cluster" || path == "/v1/cluster/groups";
  if (!is_read && !node_route && !group_route)
    return false;
  auto* found_service = cluster_or_reject(exchange, is_read ? "GET" : "POST");
  if (found_service == nullptr)
    return true;
  auto& service = *found_service;
  const cluster_report report{setup_.node, service.copy()};
  if (is_read) {
    show_cluster(exchange);
  } else if (node_route) {
    if (const auto id = parse_number_or_zero(node_route->first))
      service.submit(node_route->second, id,
                     respond_when_done(exchange, [report] { return report.nodes(); }));
    else
      exchange->answer(error_response(400, {errc::malformed, "a node's id is a number from 1"}));
  } else if (auto command = group_route->second == group_verb::begin
                              ? setup_.read_begin(exchange->asked().body)
                            : group_route->second == group_verb::configure
                              ? setup_.read_configure(exchange->asked().body)
                              : cluster::group_command{group_route->second}) {
    command->name = http::from_percent(group_route->first).value_or("");
    const auto record = service.copy().find(command->name);
    const bool was_placed = !record || is_placed(record->generation);
    const bool is_kind = command->verb == group_verb::configure && !record;
    service.submit(*command,
                   respond_when_done(exchange, [report, name = command->name, was_placed, is_kind] {
                     return is_kind ? report.kind(name) : report.group(name, was_placed);
                   }));
  } else {
    exchange->answer(error_response(400, command.reason()));
  }
  return true;
}

void control_api::show_cluster(const http::exchange_ptr& exchange) const {
  constexpr uint64_t listed_max = 1000;
  auto& service = **setup_.cluster;
  const admin_request request{exchange};
  const auto limit = std::min(request.limit(listed_max).value_or(0), listed_max);
  if (limit == 0)
    return exchange->answer(error_response(
      400, {errc::invalid_argument, "limit is a number of groups, as in limit=100"}));
  const auto respond = respond_when_done(
    exchange, [report = cluster_report{setup_.node, service.copy()}, request, limit] {
      return request.http_request().path == "/v1/cluster"
               ? report.nodes()
               : report.groups(request.parameter("prefix"), request.parameter("after"), limit);
    });
  if (request.parameter("fresh") == "true")
    service.submit(cluster::lookup{}, respond);
  else
    respond(uint64_t{0});
}

} // namespace caucus
