#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/to_wire.hpp"

#include <management.pb.h>

namespace kv {

namespace {

std::string members_message(const answer_origin& origin,
                            const std::vector<cluster_view::member>& members,
                            const store_about& about, bool is_from_gateway) {
  wire::MemberListResponse response;
  fill_header(*response.mutable_header(), origin, 0);
  for (const auto& node : members) {
    auto& member = *response.add_members();
    member.set_id(node.id);
    member.set_name("node-" + std::to_string(node.id));
    member.add_peerurls("http://" + node.peer);
    const auto client = about.addresses.find(is_from_gateway ? node.id : grpc_address_id(node.id));
    if (client != about.addresses.end() && !client->second.empty())
      member.add_clienturls("http://" + client->second);
    member.set_islearner(node.is_learner);
  }
  return response.SerializeAsString();
}

} // namespace

void etcd_service::members(grpc_call call, const std::string& message) const {
  if (wire::MemberListRequest request; parse(call, message, request))
    forward<store_about>(
      request.linearizable() ? store_->linearizable : store_->local, call,
      [cluster = cluster_, call](const answer_origin& origin, const store_about& about) {
        return members_message(origin, cluster->members(), about, call->is_from_gateway());
      },
      about_atom_v);
}

void etcd_service::add_member(grpc_call call, const std::string& /*message*/) const {
  finish_with_error(call, unimplemented_call);
}

void etcd_service::remove_member(grpc_call call, const std::string& /*message*/) const {
  finish_with_error(call, unimplemented_call);
}

void etcd_service::update_member(grpc_call call, const std::string& /*message*/) const {
  finish_with_error(call, unimplemented_call);
}

void etcd_service::promote_member(grpc_call call, const std::string& /*message*/) const {
  finish_with_error(call, unimplemented_call);
}

void etcd_service::move_leader(grpc_call call, const std::string& /*message*/) const {
  finish_with_error(call, unimplemented_call);
}

} // namespace kv
