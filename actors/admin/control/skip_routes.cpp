// The routes of `control_api` that `caucus skip` uses.

#include "actors/admin/control/control_api.hpp"
#include "actors/admin/http/json_body.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/cluster/service.hpp"
#include "actors/skips/skip_json.hpp"
#include "transport/http/percent.hpp"

namespace caucus {

namespace {

result<skips::handler_call> read_handler_call(const http::exchange& exchange) {
  const auto index = field_of_body(exchange, "index");
  const auto time_ns = field_of_body(exchange, "time_ns");
  const auto position = field_of_body(exchange, "position");
  if (!index.is_number_unsigned() || index == 0 || !time_ns.is_number_integer()
      || !position.is_number_unsigned())
    return error{errc::invalid_argument,
                 R"(the body is a JSON object with the numbers "index", "time_ns" and "position")"};
  return skips::handler_call{index, time_ns, position};
}

http::response response_from(node_id node, nlohmann::json fields) {
  fields["node"] = node.value();
  return json_response(to_json_body(fields));
}

} // namespace

bool control_api::serve_skips(const http::exchange_ptr& exchange) const {
  const auto& path = exchange->asked().path;
  const auto self = setup_.node.options.id;
  if (const auto group = match_group_verb(path, "execution")) {
    if (const auto* service = cluster_or_reject(exchange, "GET"))
      exchange->answer(response_from(self, service->report_execution(*group)));
    return true;
  }
  const auto matched = match_verb(path, "/v1/groups/", skips::skip_verbs);
  if (!matched)
    return false;
  if (const auto* service = cluster_or_reject(exchange, "POST")) {
    const auto call = read_handler_call(*exchange);
    const auto group = http::from_percent(matched->first).value_or("");
    const auto taken =
      call ? service->take_skip_step(group, matched->second, *call) : call.reason();
    exchange->answer(taken ? response_from(self, {})
                           : error_response(call ? 409 : 400, taken.reason()));
  }
  return true;
}

} // namespace caucus
