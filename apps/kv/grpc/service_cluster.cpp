#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/to_wire.hpp"

namespace kv {

namespace {

std::string members_message(const answer_origin& origin,
                            const std::vector<cluster_view::member>& members,
                            const store_about& about) {
  wire::MemberListResponse response;
  fill_header(*response.mutable_header(), origin, 0);
  for (const auto& node : members) {
    auto& member = *response.add_members();
    member.set_id(node.id);
    member.set_name(member_name(node.id));
    member.add_peer_urls("http://" + node.peer);
    const auto client = about.addresses.find(grpc_address_id(node.id));
    if (client != about.addresses.end() && !client->second.empty())
      member.add_client_urls("http://" + client->second);
    member.set_is_learner(node.is_learner);
  }
  return response.SerializeAsString();
}

std::string status_message(const answer_origin& origin, uint64_t leader, uint64_t commit,
                           const store_about& about) {
  wire::StatusResponse response;
  fill_header(*response.mutable_header(), origin, about.revision);
  response.set_version(std::string{api_version});
  response.set_size(database_bytes(about));
  response.set_size_in_use(about.bytes);
  response.set_size_max(about.limits.bytes_max);
  response.set_leader(leader);
  response.set_commit(commit);
  response.set_term(origin.term);
  response.set_applied(commit);
  if (leader == 0)
    response.add_errors(std::string{no_leader.text});
  if (about.is_full())
    response.add_errors(no_space_error(origin.member));
  return response.SerializeAsString();
}

} // namespace

void etcd_service::members(grpc_call call, const std::string& message) const {
  if (wire::MemberListRequest request; parse(call, message, request))
    forward<store_about>(
      request.is_linearizable() ? store_->linearizable : store_->local, call,
      [cluster = cluster_](const answer_origin& origin, const store_about& about) {
        return members_message(origin, cluster->members(), about);
      },
      about_atom_v);
}

void etcd_service::status(grpc_call call, const std::string& /*message*/) const {
  forward<store_about>(
    store_->local, call,
    [leader = cluster_->leader(), commit = cluster_->commit()](const answer_origin& origin,
                                                               const store_about& about) {
      return status_message(origin, leader, commit, about);
    },
    about_atom_v);
}

void etcd_service::alarm(grpc_call call, const std::string& message) const {
  wire::AlarmRequest request;
  if (!parse(call, message, request))
    return;
  if (request.action() > static_cast<uint32_t>(alarm_action::deactivate)
      || request.type() > static_cast<uint32_t>(alarm_type::corrupt))
    return finish_with_error(call, malformed_request);
  ask_alarms(
    static_cast<alarm_action>(request.action()), static_cast<alarm_type>(request.type()),
    [call](const answer_origin& origin, int64_t revision, bool is_active) {
      wire::AlarmResponse response;
      fill_header(*response.mutable_header(), origin, revision);
      if (is_active) {
        auto& listed = *response.add_alarms();
        listed.set_member(origin.member);
        listed.set_type(static_cast<uint32_t>(alarm_type::no_space));
      }
      call->answer(response.SerializeAsString());
    },
    callbacks_for(call).refuse);
}

void etcd_service::defragment(grpc_call call, const std::string& /*message*/) const {
  await_freed(
    [call](const answer_origin& origin, const store_about& about) {
      call->answer(header_to_wire(origin, about.revision));
    },
    callbacks_for(call).refuse);
}

void etcd_service::header_only(grpc_call call, const std::string& /*message*/) const {
  forward<store_about>(store_->local, call, as_header, about_atom_v);
}

void etcd_service::authenticate(grpc_call call, const std::string& /*message*/) const {
  finish_with_error(call, no_authentication);
}

} // namespace kv
