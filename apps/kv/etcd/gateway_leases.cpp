#include "apps/kv/etcd/gateway.hpp"

#include <atomic>

namespace kv {

namespace {

/// The most leases that one keep-alive request may renew.
constexpr size_t renewals_max = 10'000;

std::string write_lease(const answer_origin& origin, const lease_answer& answer,
                        bool with_granted_ttl) {
  json_writer writer;
  writer.begin();
  write_header(writer, origin, answer.revision);
  writer.number("ID", answer.id);
  writer.number("TTL", answer.ttl_s);
  if (with_granted_ttl)
    writer.number("grantedTTL", answer.granted_s);
  if (!answer.keys.empty()) {
    writer.begin("keys", '[');
    for (const auto& key : answer.keys)
      writer.bytes_even_if_empty({}, key);
    writer.end(']');
  }
  writer.end();
  return writer.take();
}

std::string write_leases(const answer_origin& origin, const leases_answer& answer) {
  json_writer writer;
  writer.begin();
  write_header(writer, origin, answer.revision);
  if (!answer.ids.empty()) {
    writer.begin("leases", '[');
    for (const auto id : answer.ids) {
      writer.begin();
      writer.number("ID", id);
      writer.end();
    }
    writer.end(']');
  }
  writer.end();
  return writer.take();
}

} // namespace

void etcd_gateway::grant(http_exchange exchange, const json& body) const {
  std::string error;
  const json_fields fields{body, error};
  const auto id = fields.number("ID");
  const auto ttl = fields.number("TTL");
  if (check_parsed(exchange, error))
    forward<lease_answer>(
      store_->linearizable, exchange,
      [](const answer_origin& origin, const lease_answer& answer) {
        return write_lease(origin, answer, false);
      },
      grant_atom_v, id, ttl);
}

void etcd_gateway::revoke(http_exchange exchange, const json& body) const {
  std::string error;
  const auto id = json_fields{body, error}.number("ID");
  if (check_parsed(exchange, error))
    forward<lease_answer>(
      store_->linearizable, exchange,
      [](const answer_origin& origin, const lease_answer& answer) {
        return write_header_only(origin, answer.revision);
      },
      revoke_atom_v, id);
}

/// Streams one message for each JSON object in the body.
void etcd_gateway::keep_alive(http_exchange exchange, const json&) const {
  std::vector<int64_t> ids;
  std::string error;
  for (const auto& object : parse_json_sequence(exchange->asked().body, error))
    ids.push_back(json_fields{object, error}.number("ID"));
  if (!check_parsed(exchange, error))
    return;
  if (ids.empty())
    return exchange->end();
  if (ids.size() > renewals_max)
    return exchange->answer(error_response(too_large));
  const auto remaining = std::make_shared<std::atomic<size_t>>(ids.size());
  const auto send_line = [exchange, remaining](std::string message) {
    exchange->write(std::move(message));
    if (--*remaining == 0)
      exchange->end();
  };
  for (const auto id : ids)
    ask<lease_answer>(
      store_->linearizable,
      [send_line](const answer_origin& origin, lease_answer& answer) {
        // An expired lease has a TTL of 0, which JSON omits.
        answer.ttl_s = std::max<int64_t>(answer.ttl_s, 0);
        send_line(R"({"result":)" + write_lease(origin, answer, false) + "}\n");
      },
      [send_line](const api_error& failure) { send_line(error_stream_line(failure)); },
      renew_atom_v, id);
}

void etcd_gateway::time_to_live(http_exchange exchange, const json& body) const {
  std::string error;
  const json_fields fields{body, error};
  const auto id = fields.number("ID");
  const bool wants_keys = fields.flag("keys");
  if (check_parsed(exchange, error))
    ask_time_to_live(id, wants_keys, callbacks_for(exchange),
                     [exchange](const answer_origin& origin, const lease_answer& answer) {
                       exchange->answer({.body = write_lease(origin, answer, true)});
                     });
}

void etcd_gateway::leases(http_exchange exchange, const json&) const {
  forward_within_budget<leases_answer>(store_->local, exchange, &write_leases, leases_atom_v);
}

} // namespace kv
