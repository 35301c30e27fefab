#include "apps/kv/etcd/gateway.hpp"

#include <map>

namespace kv {

bool check_parsed(const caucus::http::exchange_ptr& exchange, const std::string& error) {
  if (!error.empty())
    exchange->answer(error_response({3, error}));
  return error.empty();
}

client_callbacks callbacks_for(const caucus::http::exchange_ptr& exchange) {
  return {.refuse = [exchange](const api_error& error) { exchange->answer(error_response(error)); },
          .disconnect = [exchange] { exchange->abort(); },
          .keep_until_sent =
            [exchange](std::shared_ptr<void> kept) {
              exchange->on_progress([exchange, kept = std::move(kept)] {});
            }};
}

etcd_gateway::handler_type etcd_gateway::find_handler(std::string_view path) {
  static const std::map<std::string_view, handler_type> methods{
    {"kv/range", &etcd_gateway::range},
    {"kv/put", &etcd_gateway::put},
    {"kv/deleterange", &etcd_gateway::erase},
    {"kv/txn", &etcd_gateway::txn},
    {"kv/compaction", &etcd_gateway::compact},
    {"watch", &etcd_gateway::watch},
    {"lease/grant", &etcd_gateway::grant},
    {"lease/revoke", &etcd_gateway::revoke},
    {"lease/keepalive", &etcd_gateway::keep_alive},
    {"lease/timetolive", &etcd_gateway::time_to_live},
    {"lease/leases", &etcd_gateway::leases},
    {"kv/lease/revoke", &etcd_gateway::revoke},
    {"kv/lease/timetolive", &etcd_gateway::time_to_live},
    {"kv/lease/leases", &etcd_gateway::leases}};
  const auto found = methods.find(path);
  return found == methods.end() ? nullptr : found->second;
}

std::optional<std::string_view> gateway_path(std::string_view path) {
  for (const std::string_view prefix : {"/v3/", "/v3beta/", "/v3alpha/"})
    if (path.starts_with(prefix))
      return path.substr(prefix.size());
  return std::nullopt;
}

std::optional<json> read_gateway_body(const caucus::http::exchange_ptr& exchange,
                                      const cluster_view& cluster) {
  const auto& request = exchange->asked();
  if (request.method == "OPTIONS") {
    exchange->answer({.type = ""});
  } else if (request.method != "POST") {
    exchange->answer({.status = 405, .type = "", .headers = {{"Allow", "POST"}}});
  } else if (cluster.is_leaderless() && wants_leader(*exchange)) {
    exchange->answer(error_response(no_leader));
  } else {
    std::string error;
    auto body = parse_first_json(request.body, error);
    if (check_parsed(exchange, error))
      return std::optional<json>{std::in_place, std::move(body)};
  }
  return std::nullopt;
}

bool etcd_gateway::serve(const caucus::http::exchange_ptr& exchange, std::string_view path) const {
  const auto handler = find_handler(path);
  if (handler == nullptr)
    return false;
  if (const auto body = read_gateway_body(exchange, *cluster_))
    (this->*handler)(exchange, *body);
  return true;
}

} // namespace kv
