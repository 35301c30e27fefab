#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/to_wire.hpp"
#include "apps/kv/members/member_service.hpp"

#include <management.pb.h>

namespace kv {

namespace {

void fill_member(wire::Member& target, const listed_member& member, const rpc::call& call) {
  target.set_id(member.record.id);
  target.set_name(member.record.name);
  for (const auto& url : member.record.peer_urls)
    target.add_peerurls(url);
  if (!member.grpc_url.empty() && !call.is_from_gateway())
    target.add_clienturls(member.grpc_url);
  else
    for (const auto& url : member.record.client_urls)
      target.add_clienturls(url);
  target.set_islearner(member.is_learner);
}

/// Returns a callback that ends the call with the members in a `Response`, or with the error.
template <class Response>
member_service::callback answer_with_members(const rpc::call_ptr& call,
                                             const std::shared_ptr<const cluster_view>& cluster) {
  return [call, cluster](const member_answer& answer) {
    if (answer.error)
      return finish_with_error(call, *answer.error);
    Response response;
    fill_header(*response.mutable_header(), cluster->origin(), 0);
    for (const auto& member : answer.members) {
      fill_member(*response.add_members(), member, *call);
      if constexpr (std::is_same_v<Response, wire::MemberAddResponse>)
        if (member.record.id == answer.added)
          fill_member(*response.mutable_member(), member, *call);
    }
    call->answer(response.SerializeAsString());
  };
}

void change_members_as_root(const api_backend& backend,
                            const std::shared_ptr<api_services>& services,
                            const rpc::call_ptr& call, const member_service::change_type& change,
                            const member_service::callback& on_answer) {
  backend.require_root(
    [services, call, change, on_answer] {
      services->members->change(
        change, [call] { return call->is_over(); }, on_answer);
    },
    error_callback_for(call));
}

} // namespace

void etcd_service::members(grpc_call call, const std::string& message) const {
  wire::MemberListRequest request;
  if (!parse(call, message, request))
    return;
  ask<store_about>(
    request.linearizable() ? store_->linearizable : store_->local,
    [services = services_, cluster = cluster_, call](const answer_origin&, store_about& about) {
      services->members->list(std::move(about),
                              answer_with_members<wire::MemberListResponse>(call, cluster));
    },
    error_callback_for(call), about_atom_v);
}

void etcd_service::add_member(grpc_call call, const std::string& message) const {
  wire::MemberAddRequest request;
  if (!parse(call, message, request))
    return;
  const auto add = [urls = url_list{request.peerurls().begin(), request.peerurls().end()},
                    as_learner = request.islearner()](member_changer& changer) {
    return changer.add(urls, as_learner);
  };
  change_members_as_root(*this, services_, call, add,
                         answer_with_members<wire::MemberAddResponse>(call, cluster_));
}

void etcd_service::remove_member(grpc_call call, const std::string& message) const {
  if (wire::MemberRequest request; parse(call, message, request))
    change_members_as_root(
      *this, services_, call,
      [id = request.id()](member_changer& changer) { return changer.remove(id); },
      answer_with_members<wire::MemberListResponse>(call, cluster_));
}

void etcd_service::update_member(grpc_call call, const std::string& message) const {
  wire::MemberUpdateRequest request;
  if (!parse(call, message, request))
    return;
  const auto update = [urls = url_list{request.peerurls().begin(), request.peerurls().end()},
                       id = request.id()](member_changer& changer) {
    return changer.update(id, urls);
  };
  change_members_as_root(*this, services_, call, update,
                         answer_with_members<wire::MemberListResponse>(call, cluster_));
}

void etcd_service::promote_member(grpc_call call, const std::string& message) const {
  if (wire::MemberRequest request; parse(call, message, request))
    change_members_as_root(
      *this, services_, call,
      [id = request.id()](member_changer& changer) { return changer.promote(id); },
      answer_with_members<wire::MemberListResponse>(call, cluster_));
}

void etcd_service::move_leader(grpc_call call, const std::string& message) const {
  const auto on_answer = [call](const member_answer& answer) {
    if (answer.error)
      finish_with_error(call, *answer.error);
    else
      call->answer({}); // etcd's answer has no header.
  };
  if (wire::MoveLeaderRequest request; parse(call, message, request))
    change_members_as_root(
      *this, services_, call,
      [id = request.targetid()](member_changer& changer) { return changer.move_leader(id); },
      on_answer);
}

} // namespace kv
