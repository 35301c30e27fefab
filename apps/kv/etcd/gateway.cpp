#include "apps/kv/etcd/gateway.hpp"
#include "transport/http/percent.hpp"

#include <map>

namespace kv {

bool check(const caucus::http::exchange_ptr& x, const std::string& wrong) {
  if (!wrong.empty())
    x->answer(answer_of({400, 3, wrong}));
  return wrong.empty();
}

requester requester_of(const caucus::http::exchange_ptr& x) {
  return {.refuse = [x](const refusal& why) { x->answer(answer_of(why)); },
          .disconnect = [x] { x->abort(); },
          .keep_until_sent =
            [x](std::shared_ptr<void> kept) { x->on_progress([x, kept = std::move(kept)] {}); }};
}

etcd_gateway::method etcd_gateway::find(std::string_view path) {
  static const std::map<std::string_view, method> methods{
    {"kv/range", &etcd_gateway::range},
    {"kv/put", &etcd_gateway::put},
    {"kv/deleterange", &etcd_gateway::erase},
    {"kv/txn", &etcd_gateway::run},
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
    {"cluster/member/add", &etcd_gateway::unknown},
    {"cluster/member/remove", &etcd_gateway::no_member},
    {"cluster/member/update", &etcd_gateway::no_member},
    {"cluster/member/promote", &etcd_gateway::no_member},
    {"maintenance/status", &etcd_gateway::status},
    {"maintenance/alarm", &etcd_gateway::alarm},
    {"maintenance/defragment", &etcd_gateway::defragment},
    {"maintenance/hash", &etcd_gateway::unknown},
    {"maintenance/snapshot", &etcd_gateway::unknown},
    {"maintenance/transfer-leadership", &etcd_gateway::unknown},
    {"auth/authenticate", &etcd_gateway::no_passwords},
    {"auth/enable", &etcd_gateway::unknown},
    {"auth/disable", &etcd_gateway::header},
    {"auth/status", &etcd_gateway::header},
    {"auth/user/list", &etcd_gateway::header},
    {"auth/role/list", &etcd_gateway::header}};
  const auto found = methods.find(path);
  return found == methods.end() ? nullptr : found->second;
}

bool etcd_gateway::serve(const caucus::http::exchange_ptr& x) const {
  const auto& asked = x->asked();
  if (asked.path == "/version" || asked.path == "/health") {
    serve_about(x);
    return true;
  }
  method does = nullptr;
  bool is_ours = false;
  for (const std::string_view prefix : {"/v3/", "/v3beta/", "/v3alpha/"})
    if (asked.path.starts_with(prefix)) {
      is_ours = true;
      does = find(std::string_view{asked.path}.substr(prefix.size()));
    }
  if (!is_ours)
    return false;
  if (does == nullptr) {
    x->answer({.status = 404, .type = "text/plain", .body = "Not Found\n"});
  } else if (asked.method == "OPTIONS") {
    x->answer({.type = ""});
  } else if (asked.method != "POST") {
    x->answer({.status = 405, .type = "", .headers = {{"Allow", "POST"}}});
  } else if (cluster_->is_leaderless() && wants_leader(*x)) {
    x->answer(answer_of(no_leader));
  } else {
    std::string wrong;
    const auto body = read_first(asked.body, wrong);
    if (check(x, wrong))
      (this->*does)(x, body);
  }
  return true;
}

void etcd_gateway::serve_about(http_exchange x) const {
  const auto& asked = x->asked();
  if (asked.method != "GET" && asked.method != "HEAD")
    x->answer({.status = 405, .type = "", .headers = {{"Allow", "GET"}}});
  else if (asked.path == "/version")
    x->answer({.body = R"({"etcdserver":")" + std::string{api_version} + R"(","etcdcluster":")"
                       + std::string{api_version} + R"("})"});
  else
    serve_health(x);
}

void etcd_gateway::serve_health(http_exchange x) const {
  const auto fail = [x](std::string_view reason) {
    x->answer({.status = 503, .body = R"({"health":"false","reason":)" + to_text(reason) + "}"});
  };
  bool needs_leader = true;
  bool needs_space = true;
  for (const auto& [name, value] : caucus::http::parameters_of(x->asked().query)) {
    needs_leader = needs_leader && !(name == "serializable" && value == "true");
    needs_space = needs_space && !(name == "exclude" && value == "NOSPACE");
  }
  if (needs_leader && cluster_->leader() == 0)
    return fail("no leader");
  ask<store_about>(
    store_->own,
    [x, fail, needs_space](const answer_origin&, const store_about& about) {
      if (needs_space && about.is_full())
        fail("ALARM NOSPACE");
      else
        x->answer({.body = R"({"health":"true","reason":""})"});
    },
    [fail](const refusal& why) { fail(why.text); }, about_atom_v);
}

} // namespace kv
