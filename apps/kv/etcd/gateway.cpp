#include "apps/kv/etcd/gateway.hpp"
#include "transport/http/percent.hpp"

#include <map>

namespace kv {

bool check_parsed(const caucus::http::exchange_ptr& exchange, const std::string& error) {
  if (!error.empty())
    exchange->answer(error_response({400, 3, error}));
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
    {"kv/lease/leases", &etcd_gateway::leases},
    {"cluster/member/list", &etcd_gateway::members},
    {"cluster/member/add", &etcd_gateway::unimplemented},
    {"cluster/member/remove", &etcd_gateway::member_not_found},
    {"cluster/member/update", &etcd_gateway::member_not_found},
    {"cluster/member/promote", &etcd_gateway::member_not_found},
    {"maintenance/status", &etcd_gateway::status},
    {"maintenance/alarm", &etcd_gateway::alarm},
    {"maintenance/defragment", &etcd_gateway::defragment},
    {"maintenance/hash", &etcd_gateway::unimplemented},
    {"maintenance/snapshot", &etcd_gateway::unimplemented},
    {"maintenance/transfer-leadership", &etcd_gateway::unimplemented},
    {"auth/authenticate", &etcd_gateway::authenticate},
    {"auth/enable", &etcd_gateway::unimplemented},
    {"auth/disable", &etcd_gateway::header_only},
    {"auth/status", &etcd_gateway::header_only},
    {"auth/user/list", &etcd_gateway::header_only},
    {"auth/role/list", &etcd_gateway::header_only}};
  const auto found = methods.find(path);
  return found == methods.end() ? nullptr : found->second;
}

bool etcd_gateway::serve(const caucus::http::exchange_ptr& exchange) const {
  const auto& request = exchange->asked();
  if (request.path == "/version" || request.path == "/health") {
    serve_version_or_health(exchange);
    return true;
  }
  handler_type handler = nullptr;
  bool has_etcd_prefix = false;
  for (const std::string_view prefix : {"/v3/", "/v3beta/", "/v3alpha/"})
    if (request.path.starts_with(prefix)) {
      has_etcd_prefix = true;
      handler = find_handler(std::string_view{request.path}.substr(prefix.size()));
    }
  if (!has_etcd_prefix)
    return false;
  if (handler == nullptr) {
    exchange->answer({.status = 404, .type = "text/plain", .body = "Not Found\n"});
  } else if (request.method == "OPTIONS") {
    exchange->answer({.type = ""});
  } else if (request.method != "POST") {
    exchange->answer({.status = 405, .type = "", .headers = {{"Allow", "POST"}}});
  } else if (cluster_->is_leaderless() && wants_leader(*exchange)) {
    exchange->answer(error_response(no_leader));
  } else {
    std::string error;
    const auto body = parse_first_json(request.body, error);
    if (check_parsed(exchange, error))
      (this->*handler)(exchange, body);
  }
  return true;
}

void etcd_gateway::serve_version_or_health(http_exchange exchange) const {
  const auto& request = exchange->asked();
  if (request.method != "GET" && request.method != "HEAD")
    exchange->answer({.status = 405, .type = "", .headers = {{"Allow", "GET"}}});
  else if (request.path == "/version")
    exchange->answer({.body = R"({"etcdserver":")" + std::string{api_version}
                              + R"(","etcdcluster":")" + std::string{api_version} + R"("})"});
  else
    serve_health(exchange);
}

void etcd_gateway::serve_health(http_exchange exchange) const {
  const auto fail = [exchange](std::string_view reason) {
    exchange->answer(
      {.status = 503, .body = R"({"health":"false","reason":)" + to_json_text(reason) + "}"});
  };
  bool needs_leader = true;
  bool needs_space = true;
  for (const auto& [name, value] : caucus::http::parameters_of(exchange->asked().query)) {
    needs_leader = needs_leader && !(name == "serializable" && value == "true");
    needs_space = needs_space && !(name == "exclude" && value == "NOSPACE");
  }
  if (needs_leader && cluster_->leader() == 0)
    return fail("no leader");
  ask<store_about>(
    store_->local,
    [exchange, fail, needs_space](const answer_origin&, const store_about& about) {
      if (needs_space && about.is_full())
        fail("ALARM NOSPACE");
      else
        exchange->answer({.body = R"({"health":"true","reason":""})"});
    },
    [fail](const api_error& error) { fail(error.text); }, about_atom_v);
}

} // namespace kv
