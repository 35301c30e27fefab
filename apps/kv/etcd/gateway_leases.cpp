#include "apps/kv/etcd/gateway.hpp"

namespace kv {

namespace {

/// In one request.
constexpr size_t renewals_max = 10'000;

std::string write_lease(const answer_origin& from, const lease_answer& x, bool wants_all) {
  json_text to;
  to.begin();
  write_header(to, from, x.revision);
  to.number("ID", x.id);
  to.number("TTL", x.ttl_s);
  if (wants_all)
    to.number("grantedTTL", x.granted_s);
  if (!x.keys.empty()) {
    to.begin("keys", '[');
    for (const auto& key : x.keys)
      to.element({}, key);
    to.end(']');
  }
  to.end();
  return to.take();
}

std::string write_leases(const answer_origin& from, const leases_answer& x) {
  json_text to;
  to.begin();
  write_header(to, from, x.revision);
  if (!x.ids.empty()) {
    to.begin("leases", '[');
    for (const auto id : x.ids) {
      to.begin();
      to.number("ID", id);
      to.end();
    }
    to.end(']');
  }
  to.end();
  return to.take();
}

} // namespace

void etcd_gateway::grant(http_exchange x, const json& body) const {
  std::string wrong;
  const json_fields fields{body, wrong};
  const auto id = fields.number("ID");
  const auto ttl = fields.number("TTL");
  if (check(x, wrong))
    forward<lease_answer>(
      store_->shared, x,
      [](const answer_origin& from, const lease_answer& made) {
        return write_lease(from, made, false);
      },
      grant_atom_v, id, ttl);
}

void etcd_gateway::revoke(http_exchange x, const json& body) const {
  std::string wrong;
  const auto id = json_fields{body, wrong}.number("ID");
  if (check(x, wrong))
    forward<lease_answer>(
      store_->shared, x,
      [](const answer_origin& from, const lease_answer& done) {
        return write_header_alone(from, done.revision);
      },
      revoke_atom_v, id);
}

/// One message for each object in the body.
void etcd_gateway::keep_alive(http_exchange x, const json&) const {
  std::vector<int64_t> ids;
  std::string wrong;
  for (const auto& one : read_all(x->asked().body, wrong))
    ids.push_back(json_fields{one, wrong}.number("ID"));
  if (!check(x, wrong))
    return;
  if (ids.empty())
    return x->end();
  if (ids.size() > renewals_max)
    return x->answer(answer_of(too_large));
  const auto say = [x, left = std::make_shared<size_t>(ids.size())](std::string message) {
    x->write(std::move(message));
    if (--*left == 0)
      x->end();
  };
  for (const auto id : ids)
    store_->shared.ask<lease_answer>(
      [say, cluster = cluster_](lease_answer& answer) {
        answer.ttl_s = std::max<int64_t>(answer.ttl_s, 0); // It is left out: the lease is over.
        say(R"({"result":)" + write_lease(cluster->origin(), answer, false) + "}\n");
      },
      [say](const caf::error& why) { say(message_of(refusal_of(why))); }, renew_atom_v, id);
}

void etcd_gateway::time_to_live(http_exchange x, const json& body) const {
  std::string wrong;
  const json_fields fields{body, wrong};
  const auto id = fields.number("ID");
  const bool wants_keys = fields.flag("keys");
  if (check(x, wrong))
    ask_time_to_live(id, wants_keys, requester_of(x),
                     [x](const answer_origin& from, const lease_answer& found) {
                       x->answer({.body = write_lease(from, found, true)});
                     });
}

void etcd_gateway::leases(http_exchange x, const json&) const {
  forward_within_budget<leases_answer>(store_->own, x, &write_leases, leases_atom_v);
}

} // namespace kv
