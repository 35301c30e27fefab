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
  if (leader == 0) {
    to.begin("errors", '[');
    to.word({}, "etcdserver: no leader");
    to.end(']');
  }
  to.end();
  return to.take();
}

} // namespace

void etcd_gateway::members(http_exchange x, const json&) const {
  forward<store_about>(
    store_->own, x,
    [all = cluster_->members()](const answer_origin& from, const store_about& about) {
      return write_members(from, all, about);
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
  forward<leases_answer>(
    store_->own, x,
    [](const answer_origin& from, const leases_answer& now) {
      return write_header_alone(from, now.revision);
    },
    leases_atom_v);
}

void etcd_gateway::nothing(http_exchange x, const json&) const { x->answer({.body = "{}"}); }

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
