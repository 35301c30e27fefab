// The routes of `control_api` that pause, resume and release outside calls.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/cluster/service.hpp"
#include "actors/message_state/request_rules.hpp"

namespace caucus {

bool control_api::serve_destinations(const http::exchange_ptr& exchange) const {
  using cluster::node_verb;
  constexpr auto verbs = std::to_array<std::pair<std::string_view, node_verb>>(
    {{"pause", node_verb::pause_destination}, {"resume", node_verb::resume_destination}});
  const auto& path = exchange->asked().path;
  const auto matched = match_verb(path, "/v1/destinations/", verbs);
  if (!matched && path != "/v1/release-calls")
    return false;
  auto* service = cluster_or_reject(exchange, "POST");
  if (service == nullptr)
    return true;
  const auto order =
    matched ? cluster::node_command{.verb = matched->second, .text = std::string{matched->first}}
            : cluster::node_command{node_verb::release_calls};
  if (matched && !messaging::is_destination_name(order.text))
    exchange->answer(
      error_response(400, {errc::invalid_argument, std::string{messaging::destination_name_rule}}));
  else if (!service->supports_calls_and_users())
    exchange->answer(
      error_response(409, {errc::version_mismatch,
                           "this needs " + feature_level::describe(feature_level::outside_world)}));
  else
    service->submit(order, respond_when_done(exchange, [] { return "{}\n"; }));
  return true;
}

} // namespace caucus
