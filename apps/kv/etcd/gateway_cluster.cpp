#include "apps/kv/etcd/gateway.hpp"

namespace kv {

namespace {

std::string write_members(const answer_origin& from, const std::vector<cluster_view::member>& all,
                          const store_about& about) {
  json_text to;
  to.begin();
  write_header(to, from, 0);
  to.begin("members", '[');
  for (const auto& one : all) {
    to.begin();
    to.id("ID", one.id);
    to.word("name", member_name(one.id));
    to.begin("peerURLs", '[');
    to.literal({}, to_text("http://" + one.peer));
    to.end(']');
    to.begin("clientURLs", '[');
    if (const auto client = about.addresses.find(one.id); client != about.addresses.end())
      to.literal({}, to_text("http://" + client->second));
    to.end(']');
    to.flag("isLearner", one.is_learner);
    to.end();
  }
  to.end(']');
  to.end();
  return to.take();
}

std::string write_status(const answer_origin& from, uint64_t leader, uint64_t commit,
                         const store_about& x) {
  json_text to;
  to.begin();
  write_header(to, from, x.revision);
  to.word("version", api_version);
  to.id("dbSize", database_bytes(x));
  to.id("dbSizeInUse", x.bytes);
  to.id("dbSizeQuota", x.limits.bytes_max);
  to.id("leader", leader);
  to.id("raftIndex", commit);
  to.id("raftTerm", from.term);
  to.id("raftAppliedIndex", commit);
  if (leader == 0 || x.is_full()) {
    to.begin("errors", '[');
    if (leader == 0)
      to.word({}, no_leader.text);
    if (x.is_full())
      to.word({}, no_space_error(from.member));
    to.end(']');
  }
  to.end();
  return to.take();
}

} // namespace

void etcd_gateway::members(http_exchange x, const json& body) const {
  std::string wrong;
  const bool is_linearizable = json_fields{body, wrong}.flag("linearizable");
  if (check(x, wrong))
    forward<store_about>(
      is_linearizable ? store_->shared : store_->own, x,
      [cluster = cluster_](const answer_origin& from, const store_about& about) {
        return write_members(from, cluster->members(), about);
      },
      about_atom_v);
}

void etcd_gateway::status(http_exchange x, const json&) const {
  forward<store_about>(
    store_->own, x,
    [leader = cluster_->leader(), commit = cluster_->commit()](const answer_origin& from,
                                                               const store_about& about) {
      return write_status(from, leader, commit, about);
    },
    about_atom_v);
}

void etcd_gateway::header(http_exchange x, const json&) const {
  forward<store_about>(
    store_->own, x,
    [](const answer_origin& from, const store_about& now) {
      return write_header_alone(from, now.revision);
    },
    about_atom_v);
}

void etcd_gateway::alarm(http_exchange x, const json& body) const {
  std::string wrong;
  const json_fields fields{body, wrong};
  const auto action = fields.choice<alarm_action>("action", {"GET", "ACTIVATE", "DEACTIVATE"});
  const auto type = fields.choice<alarm_type>("alarm", {"NONE", "NOSPACE", "CORRUPT"});
  if (check(x, wrong))
    ask_alarms(
      action, type,
      [x](const answer_origin& from, int64_t /*revision*/, bool is_on) {
        x->answer({.body = !is_on ? "{}"
                                  : R"({"alarms":[{"memberID":")" + std::to_string(from.member)
                                      + R"(","alarm":"NOSPACE"}]})"});
      },
      requester_of(x).refuse);
}

void etcd_gateway::defragment(http_exchange x, const json&) const {
  await_freed([x](const answer_origin&, const store_about&) { x->answer({.body = "{}"}); },
              requester_of(x).refuse);
}

void etcd_gateway::no_member(http_exchange x, const json&) const {
  x->answer(answer_of({404, 5, "etcdserver: member not found"}));
}
void etcd_gateway::no_passwords(http_exchange x, const json&) const {
  x->answer(answer_of(no_authentication));
}
void etcd_gateway::unknown(http_exchange x, const json&) const {
  x->answer(answer_of(unknown_call));
}

} // namespace kv
