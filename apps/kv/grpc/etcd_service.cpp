#include "apps/kv/grpc/etcd_service.hpp"

#include <map>

namespace kv {

client_callbacks callbacks_for(const rpc::call_ptr& call) {
  return {.refuse = [call](const api_error& error) { finish_with_error(call, error); },
          .disconnect = [call] { call->cancel(); },
          .keep_until_sent =
            [call](std::shared_ptr<void> kept) { call->on_progress([kept = std::move(kept)] {}); }};
}

etcd_service::handler_type etcd_service::find_handler(std::string_view name) {
  static const std::map<std::string_view, handler_type> methods{
    {"/etcdserverpb.KV/Range", &etcd_service::range},
    {"/etcdserverpb.KV/Put", &etcd_service::put},
    {"/etcdserverpb.KV/DeleteRange", &etcd_service::erase},
    {"/etcdserverpb.KV/Txn", &etcd_service::txn},
    {"/etcdserverpb.KV/Compact", &etcd_service::compact},
    {"/etcdserverpb.Lease/LeaseGrant", &etcd_service::grant},
    {"/etcdserverpb.Lease/LeaseRevoke", &etcd_service::revoke},
    {"/etcdserverpb.Lease/LeaseTimeToLive", &etcd_service::time_to_live},
    {"/etcdserverpb.Lease/LeaseLeases", &etcd_service::leases},
    {"/etcdserverpb.Cluster/MemberList", &etcd_service::members},
    {"/etcdserverpb.Maintenance/Status", &etcd_service::status},
    {"/etcdserverpb.Maintenance/Alarm", &etcd_service::alarm},
    {"/etcdserverpb.Maintenance/Defragment", &etcd_service::defragment},
    {"/etcdserverpb.Auth/Authenticate", &etcd_service::authenticate},
    {"/etcdserverpb.Auth/AuthDisable", &etcd_service::header_only},
    {"/etcdserverpb.Auth/AuthStatus", &etcd_service::header_only},
    {"/etcdserverpb.Auth/UserList", &etcd_service::header_only},
    {"/etcdserverpb.Auth/RoleList", &etcd_service::header_only}};
  const auto found = methods.find(name);
  return found == methods.end() ? nullptr : found->second;
}

void etcd_service::serve(const rpc::call_ptr& call) const {
  if (cluster_->is_leaderless() && wants_leader(*call))
    return finish_with_error(call, no_leader);
  if (call->method() == "/etcdserverpb.Watch/Watch")
    return watch(call);
  if (call->method() == "/etcdserverpb.Lease/LeaseKeepAlive")
    return keep_alive(call);
  const auto handler = find_handler(call->method());
  if (handler == nullptr)
    return finish_with_error(call, unimplemented_call);
  call->read([this, call, handler](const std::optional<std::string>& message) {
    if (!message)
      finish_with_error(call, malformed_request);
    else if (message->size() > request_bytes_max)
      finish_with_error(call, too_large);
    else
      (this->*handler)(call, *message);
  });
}

} // namespace kv
