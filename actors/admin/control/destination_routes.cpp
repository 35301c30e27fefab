// The routes of `control_api` that pause, resume and release outside calls, and give the keys of
// webhooks' receivers.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/cluster/service.hpp"
#include "actors/messaging/request_rules.hpp"
#include "actors/outside/destination.hpp"

namespace caucus {

namespace {

http::response respond_with_receiver_keys(const outside::network* network, const std::string& name,
                                          const nlohmann::json& receiver) {
  if (!receiver.is_string() || !messaging::is_receiver_id(receiver.get<std::string>()))
    return error_response(400,
                          {errc::invalid_argument, R"(the body is {"receiver": "ID"}, and )"
                                                     + std::string{messaging::receiver_id_rule}});
  const auto all = network != nullptr ? network->destinations() : outside::destination_map{};
  if (!all.contains(name) || all.at(name)->signing_keys.empty())
    return error_response(
      400, {errc::invalid_argument, "this node has no such destination with signing-keys"});
  auto keys = nlohmann::json::array();
  for (const auto& key : all.at(name)->signing_keys_for(receiver.get<std::string>()))
    keys.push_back(key.text());
  return json_response(nlohmann::json{{"keys", keys}}.dump() + "\n");
}

} // namespace

bool control_api::serve_receiver_keys(const http::exchange_ptr& exchange) const {
  constexpr size_t body_bytes_max = 8192;
  const auto matched = match_verb(exchange->asked().path, "/v1/destinations/",
                                  std::array{std::pair{std::string_view{"receiver-keys"}, true}});
  if (matched && !reject_if_invalid(exchange, "POST"))
    exchange->answer(
      respond_with_receiver_keys(setup_.node.context.network.get(), std::string{matched->first},
                                 field_of_body(*exchange, "receiver", body_bytes_max)));
  return matched.has_value();
}

bool control_api::serve_destinations(const http::exchange_ptr& exchange) const {
  using cluster::node_verb;
  constexpr auto verbs = std::to_array<std::pair<std::string_view, node_verb>>(
    {{"pause", node_verb::pause_destination}, {"resume", node_verb::resume_destination}});
  const auto& path = exchange->asked().path;
  const auto matched = match_verb(path, "/v1/destinations/", verbs);
  if (!matched && path != "/v1/release-calls")
    return serve_receiver_keys(exchange);
  auto* service = cluster_or_reject(exchange, "POST");
  if (service == nullptr)
    return true;
  const auto order =
    matched ? cluster::node_command{.verb = matched->second, .text = std::string{matched->first}}
            : cluster::node_command{node_verb::release_calls};
  if (matched && !messaging::is_destination_name(order.text))
    exchange->answer(
      error_response(400, {errc::invalid_argument, std::string{messaging::destination_name_rule}}));
  else
    service->submit(order, respond_when_done(exchange, [] { return "{}\n"; }));
  return true;
}

} // namespace caucus
