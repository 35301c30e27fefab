// The table of all calls of etcd's API.

#include "apps/kv/grpc/etcd_service.hpp"

#include <management.pb.h>

namespace kv {

namespace {

/// Describes a call that the JSON gateway serves by translating it.
template <class Request, class Response>
etcd_service::method translated(std::string_view name, etcd_service::handler_type handler,
                                std::string_view path,
                                etcd_service::call_type type = etcd_service::call_type::unary) {
  return {name, handler, type, path, &Request::default_instance(), &Response::default_instance()};
}

} // namespace

std::vector<etcd_service::method> etcd_service::data_methods() {
  using self = etcd_service;
  return {
    {"/etcdserverpb.KV/Range", &self::range},
    {"/etcdserverpb.KV/Put", &self::put},
    {"/etcdserverpb.KV/DeleteRange", &self::erase},
    {"/etcdserverpb.KV/Txn", &self::txn},
    {"/etcdserverpb.KV/Compact", &self::compact},
    {"/etcdserverpb.Lease/LeaseGrant", &self::grant},
    {"/etcdserverpb.Lease/LeaseRevoke", &self::revoke},
    {"/etcdserverpb.Lease/LeaseTimeToLive", &self::time_to_live},
    {"/etcdserverpb.Lease/LeaseLeases", &self::leases},
    {"/etcdserverpb.Lease/LeaseKeepAlive", nullptr, call_type::bidi_stream},
    {"/etcdserverpb.Watch/Watch", nullptr, call_type::bidi_stream},
    translated<wire::CampaignRequest, wire::LockResponse>("/v3lockpb.Lock/Lock", &self::lock,
                                                          "lock/lock"),
    translated<wire::UnlockRequest, wire::HeaderOnlyResponse>("/v3lockpb.Lock/Unlock",
                                                              &self::unlock, "lock/unlock"),
    translated<wire::CampaignRequest, wire::CampaignResponse>("/v3electionpb.Election/Campaign",
                                                              &self::campaign, "election/campaign"),
    translated<wire::ProclaimRequest, wire::HeaderOnlyResponse>(
      "/v3electionpb.Election/Proclaim", &self::proclaim, "election/proclaim"),
    translated<wire::ProclaimRequest, wire::HeaderOnlyResponse>("/v3electionpb.Election/Resign",
                                                                &self::resign, "election/resign"),
    translated<wire::LeaderRequest, wire::LeaderResponse>("/v3electionpb.Election/Leader",
                                                          &self::leader, "election/leader"),
    translated<wire::LeaderRequest, wire::LeaderResponse>("/v3electionpb.Election/Observe",
                                                          &self::observe, "election/observe",
                                                          call_type::server_stream),
  };
}

std::vector<etcd_service::method> etcd_service::cluster_methods() {
  using self = etcd_service;
  return {
    translated<wire::MemberListRequest, wire::MemberListResponse>(
      "/etcdserverpb.Cluster/MemberList", &self::members, "cluster/member/list"),
    translated<wire::MemberAddRequest, wire::MemberAddResponse>(
      "/etcdserverpb.Cluster/MemberAdd", &self::add_member, "cluster/member/add"),
    translated<wire::MemberRequest, wire::MemberListResponse>(
      "/etcdserverpb.Cluster/MemberRemove", &self::remove_member, "cluster/member/remove"),
    translated<wire::MemberUpdateRequest, wire::MemberListResponse>(
      "/etcdserverpb.Cluster/MemberUpdate", &self::update_member, "cluster/member/update"),
    translated<wire::MemberRequest, wire::MemberListResponse>(
      "/etcdserverpb.Cluster/MemberPromote", &self::promote_member, "cluster/member/promote"),
    translated<wire::EmptyRequest, wire::StatusResponse>("/etcdserverpb.Maintenance/Status",
                                                         &self::status, "maintenance/status"),
    translated<wire::AlarmRequest, wire::AlarmResponse>("/etcdserverpb.Maintenance/Alarm",
                                                        &self::alarm, "maintenance/alarm"),
    translated<wire::EmptyRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Maintenance/Defragment", &self::defragment, "maintenance/defragment"),
    translated<wire::HashRequest, wire::HashResponse>("/etcdserverpb.Maintenance/Hash", &self::hash,
                                                      "maintenance/hash"),
    translated<wire::HashRequest, wire::HashResponse>("/etcdserverpb.Maintenance/HashKV",
                                                      &self::hash, "maintenance/hashkv"),
    translated<wire::EmptyRequest, wire::SnapshotResponse>("/etcdserverpb.Maintenance/Snapshot",
                                                           &self::snapshot, "maintenance/snapshot",
                                                           call_type::server_stream),
    translated<wire::MoveLeaderRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Maintenance/MoveLeader", &self::move_leader,
      "maintenance/transfer-leadership"),
  };
}

std::vector<etcd_service::method> etcd_service::auth_methods() {
  using self = etcd_service;
  return {
    translated<wire::UserRequest, wire::AuthenticateResponse>(
      "/etcdserverpb.Auth/Authenticate", &self::authenticate, "auth/authenticate"),
    translated<wire::EmptyRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/AuthEnable",
                                                             &self::enable_auth, "auth/enable"),
    translated<wire::EmptyRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/AuthDisable",
                                                             &self::disable_auth, "auth/disable"),
    translated<wire::EmptyRequest, wire::AuthStatusResponse>("/etcdserverpb.Auth/AuthStatus",
                                                             &self::auth_status, "auth/status"),
    translated<wire::UserAddRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/UserAdd",
                                                               &self::add_user, "auth/user/add"),
    translated<wire::UserRequest, wire::RolesResponse>("/etcdserverpb.Auth/UserGet",
                                                       &self::get_user, "auth/user/get"),
    translated<wire::EmptyRequest, wire::UsersResponse>("/etcdserverpb.Auth/UserList",
                                                        &self::list_users, "auth/user/list"),
    translated<wire::UserRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/UserDelete",
                                                            &self::delete_user, "auth/user/delete"),
    translated<wire::PasswordChangeRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/UserChangePassword", &self::change_password, "auth/user/changepw"),
    translated<wire::GrantRoleRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/UserGrantRole", &self::grant_role, "auth/user/grant"),
    translated<wire::RevokeRoleRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/UserRevokeRole", &self::revoke_role, "auth/user/revoke"),
    translated<wire::RoleAddRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/RoleAdd",
                                                               &self::add_role, "auth/role/add"),
    translated<wire::RoleRequest, wire::PermissionsResponse>("/etcdserverpb.Auth/RoleGet",
                                                             &self::get_role, "auth/role/get"),
    translated<wire::EmptyRequest, wire::RolesResponse>("/etcdserverpb.Auth/RoleList",
                                                        &self::list_roles, "auth/role/list"),
    translated<wire::RoleRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/RoleDelete",
                                                            &self::delete_role, "auth/role/delete"),
    translated<wire::GrantPermissionRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/RoleGrantPermission", &self::grant_permission, "auth/role/grant"),
    translated<wire::RevokePermissionRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/RoleRevokePermission", &self::revoke_permission, "auth/role/revoke"),
  };
}

const std::vector<etcd_service::method>& etcd_service::methods() {
  static const auto all = [] {
    std::vector<method> joined;
    for (const auto& part : {data_methods(), cluster_methods(), auth_methods()})
      joined.insert(joined.end(), part.begin(), part.end());
    return joined;
  }();
  return all;
}

} // namespace kv
