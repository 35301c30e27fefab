#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/to_wire.hpp"

namespace kv {

namespace {

std::string members_message(const answer_origin& from, const std::vector<cluster_view::member>& all,
                            const store_about& about) {
  wire::MembersAnswer to;
  fill_header(*to.mutable_header(), from, 0);
  for (const auto& one : all) {
    auto& member = *to.add_members();
    member.set_id(one.id);
    member.set_name(member_name(one.id));
    member.add_peer_urls("http://" + one.peer);
    const auto client = about.addresses.find(grpc_address_id(one.id));
    if (client != about.addresses.end() && !client->second.empty())
      member.add_client_urls("http://" + client->second);
    member.set_is_learner(one.is_learner);
  }
  return to.SerializeAsString();
}

std::string status_message(const answer_origin& from, uint64_t leader, uint64_t commit,
                           const store_about& x) {
  wire::StatusAnswer to;
  fill_header(*to.mutable_header(), from, x.revision);
  to.set_version(std::string{api_version});
  to.set_size(database_bytes(x));
  to.set_size_in_use(x.bytes);
  to.set_size_max(x.limits.bytes_max);
  to.set_leader(leader);
  to.set_commit(commit);
  to.set_term(from.term);
  to.set_applied(commit);
  if (leader == 0)
    to.add_errors(std::string{no_leader.text});
  if (x.is_full())
    to.add_errors(no_space_error(from.member));
  return to.SerializeAsString();
}

} // namespace

void etcd_service::members(grpc_call x, const std::string& message) const {
  if (wire::Members asked; parse(x, message, asked))
    forward<store_about>(
      asked.is_linearizable() ? store_->shared : store_->own, x,
      [cluster = cluster_](const answer_origin& from, const store_about& about) {
        return members_message(from, cluster->members(), about);
      },
      about_atom_v);
}

void etcd_service::status(grpc_call x, const std::string& /*message*/) const {
  forward<store_about>(
    store_->own, x,
    [leader = cluster_->leader(), commit = cluster_->commit()](const answer_origin& from,
                                                               const store_about& about) {
      return status_message(from, leader, commit, about);
    },
    about_atom_v);
}

void etcd_service::alarm(grpc_call x, const std::string& message) const {
  wire::Alarm asked;
  if (!parse(x, message, asked))
    return;
  if (asked.action() > static_cast<uint32_t>(alarm_action::deactivate)
      || asked.type() > static_cast<uint32_t>(alarm_type::corrupt))
    return end_with(x, unreadable_request);
  ask_alarms(
    static_cast<alarm_action>(asked.action()), static_cast<alarm_type>(asked.type()),
    [x](const answer_origin& from, int64_t revision, bool is_on) {
      wire::AlarmsAnswer to;
      fill_header(*to.mutable_header(), from, revision);
      if (is_on) {
        auto& listed = *to.add_alarms();
        listed.set_member(from.member);
        listed.set_type(static_cast<uint32_t>(alarm_type::no_space));
      }
      x->answer(to.SerializeAsString());
    },
    requester_of(x).refuse);
}

void etcd_service::defragment(grpc_call x, const std::string& /*message*/) const {
  await_freed([x](const answer_origin& from,
                  const store_about& about) { x->answer(header_to_wire(from, about.revision)); },
              requester_of(x).refuse);
}

void etcd_service::header(grpc_call x, const std::string& /*message*/) const {
  forward<store_about>(store_->own, x, as_header, about_atom_v);
}

void etcd_service::no_passwords(grpc_call x, const std::string& /*message*/) const {
  end_with(x, no_authentication);
}

} // namespace kv
