#include "apps/kv/etcd/gateway.hpp"

namespace kv {

namespace {

std::string write_members(const answer_origin& origin,
                          const std::vector<cluster_view::member>& members,
                          const store_about& about) {
  json_writer writer;
  writer.begin();
  write_header(writer, origin, 0);
  writer.begin("members", '[');
  for (const auto& member : members) {
    writer.begin();
    writer.id("ID", member.id);
    writer.string("name", member_name(member.id));
    writer.begin("peerURLs", '[');
    writer.literal({}, to_json_text("http://" + member.peer));
    writer.end(']');
    writer.begin("clientURLs", '[');
    if (const auto client = about.addresses.find(member.id); client != about.addresses.end())
      writer.literal({}, to_json_text("http://" + client->second));
    writer.end(']');
    writer.flag("isLearner", member.is_learner);
    writer.end();
  }
  writer.end(']');
  writer.end();
  return writer.take();
}

std::string write_status(const answer_origin& origin, uint64_t leader, uint64_t commit,
                         const store_about& about) {
  json_writer writer;
  writer.begin();
  write_header(writer, origin, about.revision);
  writer.string("version", api_version);
  writer.id("dbSize", database_bytes(about));
  writer.id("dbSizeInUse", about.bytes);
  writer.id("dbSizeQuota", about.limits.bytes_max);
  writer.id("leader", leader);
  writer.id("raftIndex", commit);
  writer.id("raftTerm", origin.term);
  writer.id("raftAppliedIndex", commit);
  if (leader == 0 || about.is_full()) {
    writer.begin("errors", '[');
    if (leader == 0)
      writer.string({}, no_leader.text);
    if (about.is_full())
      writer.string({}, no_space_error(origin.member));
    writer.end(']');
  }
  writer.end();
  return writer.take();
}

} // namespace

void etcd_gateway::members(http_exchange exchange, const json& body) const {
  std::string error;
  const bool is_linearizable = json_fields{body, error}.flag("linearizable");
  if (check_parsed(exchange, error))
    forward<store_about>(
      is_linearizable ? store_->linearizable : store_->local, exchange,
      [cluster = cluster_](const answer_origin& origin, const store_about& about) {
        return write_members(origin, cluster->members(), about);
      },
      about_atom_v);
}

void etcd_gateway::status(http_exchange exchange, const json&) const {
  forward<store_about>(
    store_->local, exchange,
    [leader = cluster_->leader(), commit = cluster_->commit()](const answer_origin& origin,
                                                               const store_about& about) {
      return write_status(origin, leader, commit, about);
    },
    about_atom_v);
}

void etcd_gateway::header_only(http_exchange exchange, const json&) const {
  forward<store_about>(
    store_->local, exchange,
    [](const answer_origin& origin, const store_about& about) {
      return write_header_only(origin, about.revision);
    },
    about_atom_v);
}

void etcd_gateway::alarm(http_exchange exchange, const json& body) const {
  std::string error;
  const json_fields fields{body, error};
  const auto action = fields.choice<alarm_action>("action", {"GET", "ACTIVATE", "DEACTIVATE"});
  const auto type = fields.choice<alarm_type>("alarm", {"NONE", "NOSPACE", "CORRUPT"});
  if (check_parsed(exchange, error))
    ask_alarms(
      action, type,
      [exchange](const answer_origin& origin, int64_t /*revision*/, bool is_active) {
        exchange->answer({.body = !is_active
                                    ? "{}"
                                    : R"({"alarms":[{"memberID":")" + std::to_string(origin.member)
                                        + R"(","alarm":"NOSPACE"}]})"});
      },
      callbacks_for(exchange).refuse);
}

void etcd_gateway::defragment(http_exchange exchange, const json&) const {
  await_freed(
    [exchange](const answer_origin&, const store_about&) { exchange->answer({.body = "{}"}); },
    callbacks_for(exchange).refuse);
}

void etcd_gateway::member_not_found(http_exchange exchange, const json&) const {
  exchange->answer(error_response({404, 5, "etcdserver: member not found"}));
}
void etcd_gateway::authenticate(http_exchange exchange, const json&) const {
  exchange->answer(error_response(no_authentication));
}
void etcd_gateway::unimplemented(http_exchange exchange, const json&) const {
  exchange->answer(error_response(unimplemented_call));
}

} // namespace kv
