#include "actors/admin/health/stop_page.hpp"

#include "actors/admin/http/json_body.hpp"
#include "actors/admin/http/page_errors.hpp"
#include "actors/admin/http/route_support.hpp"
#include "actors/admin/peers/peer_poll.hpp"
#include "actors/cluster/rules/zones.hpp"
#include "actors/cluster/service.hpp"

#include <nlohmann/json.hpp>

namespace caucus {

namespace {

http::response to_response(const stop_request& request, const stop_advice& advice) {
  nlohmann::json body{{"node", request.node.value()},
                      {"may_stop", advice.may_stop},
                      {"why", advice.explanation},
                      {"is_final", advice.is_final},
                      {"reserved_ms", advice.reserved_ms}};
  if (!request.zone.empty())
    body["zone"] = request.zone;
  return {.body = to_json_body(body)};
}

stop_request describe_stop(const node_view& node, const std::string& zone) {
  stop_request request{.node = node.options.id, .zone = zone};
  const auto security = node.security_state();
  request.certificate_warning = security.warning();
  request.has_usable_certificate = security.allows_restart();
  return request;
}

result<uint64_t> read_reservation_ms(const std::string& body) {
  constexpr uint64_t default_ms = 60'000;
  constexpr uint64_t least_ms = 1000;
  constexpr uint64_t most_ms = 3'600'000;
  const auto fields = parse_body(body);
  if (fields.is_object() && fields.empty())
    return default_ms;
  if (const auto given = fields.find("milliseconds"); given != fields.end() && fields.size() == 1
                                                      && given->is_number_unsigned()
                                                      && *given >= least_ms && *given <= most_ms)
    return given->get<uint64_t>();
  return error{errc::invalid_argument,
               R"(expected {} or {"milliseconds":N}, from 1000 to 3600000)"};
}

} // namespace

void stop_page::show(const admin_request& request, cluster::service& service) {
  const auto zone = request.parameter("zone");
  if (zone.empty() || !cluster::nodes_in_zone(*service.copy().all(), zone).empty())
    advise(request, service, zone, 0);
  else
    request.answer(caucus::to_response(
      error{errc::invalid_argument, "this node knows no zone '" + zone.substr(0, 64)
                                      + "' (caucus nodes lists the zones)"}));
}

void stop_page::reserve(const admin_request& request, cluster::service& service) {
  if (const auto duration_ms = read_reservation_ms(request.http_request().body))
    advise(request, service, "", *duration_ms);
  else
    request.answer(caucus::to_response(duration_ms.reason()));
}

void stop_page::advise(const admin_request& request, cluster::service& service,
                       const std::string& zone, uint64_t reserve_ms) {
  const auto stop = describe_stop(node_, zone);
  const auto respond = [request, stop](const result<stop_advice>& advice) {
    request.answer(advice ? to_response(stop, *advice) : caucus::to_response(advice.reason()));
  };
  probe_links([&service, stop, reserve_ms, respond](stop_risks found) {
    service.submit(cluster::stop_question{stop, reserve_ms, std::move(found)}, respond);
  });
}

void stop_page::probe_links(std::function<void(stop_risks)> done) {
  if (!node_.peers.links->certificate_state())
    return done({});
  poll_peers(node_.peers, peers_, "/livez", [done = std::move(done)](const peer_answers& answers) {
    stop_risks found;
    for (const auto& [peer, answer] : answers)
      if (!answer && answer.reason().code == errc::identity_mismatch)
        found.add({.cause = stop_risk::kind::tls, .nodes = {peer}, .reason = answer.reason().what});
    done(std::move(found));
  });
}

} // namespace caucus
