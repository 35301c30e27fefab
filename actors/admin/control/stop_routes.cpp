// The routes of `control_api` that reserve the stop of a node, and cancel that.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/cluster/service.hpp"

namespace caucus {

bool control_api::serve_stops(const http::exchange_ptr& exchange) const {
  const auto& path = exchange->asked().path;
  if (path == "/v1/may-stop/reserve") {
    if (!reject_if_invalid(exchange, "POST"))
      setup_.reserve_stop(exchange);
    return true;
  }
  const auto route =
    match_verb(path, "/v1/nodes/", std::array{std::pair{std::string_view{"cancel-stop"}, true}});
  if (!route)
    return false;
  auto* service = cluster_or_reject(exchange, "POST");
  if (service == nullptr)
    return true;
  if (const auto id = parse_number_or_zero(route->first))
    service->submit(cluster::stop_cancellation{id}, respond_when_done(exchange, [id] {
                      return R"({"node":)" + std::to_string(id) + R"(,"reserved_ms":0})" + "\n";
                    }));
  else
    exchange->answer(error_response(400, {errc::malformed, "a node's id is a number from 1"}));
  return true;
}

} // namespace caucus
