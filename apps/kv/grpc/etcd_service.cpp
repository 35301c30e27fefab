#include "apps/kv/grpc/etcd_service.hpp"

#include <map>

namespace kv {

requester requester_of(const rpc::call_ptr& x) {
  return {.refuse = [x](const refusal& why) { end_with(x, why); },
          .disconnect = [x] { x->cancel(); },
          .keep_until_sent =
            [x](std::shared_ptr<void> kept) { x->on_progress([kept = std::move(kept)] {}); }};
}

etcd_service::method etcd_service::find(std::string_view name) {
  static const std::map<std::string_view, method> methods{
    {"/etcdserverpb.KV/Range", &etcd_service::range},
    {"/etcdserverpb.KV/Put", &etcd_service::put},
    {"/etcdserverpb.KV/DeleteRange", &etcd_service::erase},
    {"/etcdserverpb.KV/Txn", &etcd_service::run},
    {"/etcdserverpb.KV/Compact", &etcd_service::compact},
    {"/etcdserverpb.Lease/LeaseGrant", &etcd_service::grant},
    {"/etcdserverpb.Lease/LeaseRevoke", &etcd_service::revoke},
    {"/etcdserverpb.Lease/LeaseTimeToLive", &etcd_service::time_to_live},
    {"/etcdserverpb.Lease/LeaseLeases", &etcd_service::leases},
    {"/etcdserverpb.Cluster/MemberList", &etcd_service::members},
    {"/etcdserverpb.Maintenance/Status", &etcd_service::status},
    {"/etcdserverpb.Maintenance/Alarm", &etcd_service::alarm},
    {"/etcdserverpb.Maintenance/Defragment", &etcd_service::defragment},
    {"/etcdserverpb.Auth/Authenticate", &etcd_service::no_passwords},
    {"/etcdserverpb.Auth/AuthDisable", &etcd_service::header},
    {"/etcdserverpb.Auth/AuthStatus", &etcd_service::header},
    {"/etcdserverpb.Auth/UserList", &etcd_service::header},
    {"/etcdserverpb.Auth/RoleList", &etcd_service::header}};
  const auto found = methods.find(name);
  return found == methods.end() ? nullptr : found->second;
}

void etcd_service::serve(const rpc::call_ptr& x) const {
  if (cluster_->is_leaderless() && wants_leader(*x))
    return end_with(x, no_leader);
  if (x->method() == "/etcdserverpb.Watch/Watch")
    return watch(x);
  if (x->method() == "/etcdserverpb.Lease/LeaseKeepAlive")
    return keep_alive(x);
  const auto does = find(x->method());
  if (does == nullptr)
    return end_with(x, unknown_call);
  x->read([this, x, does](const std::optional<std::string>& message) {
    if (!message)
      end_with(x, unreadable_request);
    else if (message->size() > request_bytes_max)
      end_with(x, too_large);
    else
      (this->*does)(x, *message);
  });
}

} // namespace kv
