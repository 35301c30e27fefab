// The table of all calls of etcd's API.

#include "apps/kv/grpc/etcd_service.hpp"

#include <management.pb.h>

namespace kv {

namespace {

template <class Request, class Response>
etcd_service::method make_method(std::string name, etcd_service::handler_type handler,
                                 std::string_view path,
                                 etcd_service::call_type type = etcd_service::call_type::unary) {
  return {std::move(name), handler, type, path, Request::descriptor(), Response::descriptor()};
}

} // namespace

std::vector<etcd_service::method> etcd_service::data_methods() {
  using self = etcd_service;
  return {
    make_method<wire::RangeRequest, wire::RangeResponse>("/etcdserverpb.KV/Range", &self::range,
                                                         "kv/range"),
    make_method<wire::PutRequest, wire::PutResponse>("/etcdserverpb.KV/Put", &self::put, "kv/put"),
    make_method<wire::DeleteRangeRequest, wire::DeleteRangeResponse>(
      "/etcdserverpb.KV/DeleteRange", &self::erase, "kv/deleterange"),
    make_method<wire::TxnRequest, wire::TxnResponse>("/etcdserverpb.KV/Txn", &self::txn, "kv/txn"),
    make_method<wire::CompactionRequest, wire::HeaderOnlyResponse>("/etcdserverpb.KV/Compact",
                                                                   &self::compact, "kv/compaction"),
    make_method<wire::LeaseGrantRequest, wire::LeaseResponse>("/etcdserverpb.Lease/LeaseGrant",
                                                              &self::grant, "lease/grant"),
    make_method<wire::LeaseRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Lease/LeaseRevoke",
                                                              &self::revoke, "lease/revoke"),
    make_method<wire::LeaseRequest, wire::LeaseResponse>("/etcdserverpb.Lease/LeaseTimeToLive",
                                                         &self::time_to_live, "lease/timetolive"),
    make_method<wire::EmptyRequest, wire::LeaseLeasesResponse>("/etcdserverpb.Lease/LeaseLeases",
                                                               &self::leases, "lease/leases"),
    make_method<wire::LeaseRequest, wire::LeaseResponse>(
      "/etcdserverpb.Lease/LeaseKeepAlive", nullptr, "lease/keepalive", call_type::bidi_stream),
    make_method<wire::WatchRequest, wire::WatchResponse>("/etcdserverpb.Watch/Watch", nullptr,
                                                         "watch", call_type::bidi_stream),
    make_method<wire::CampaignRequest, wire::LockResponse>("/v3lockpb.Lock/Lock", &self::lock,
                                                           "lock/lock"),
    make_method<wire::UnlockRequest, wire::HeaderOnlyResponse>("/v3lockpb.Lock/Unlock",
                                                               &self::unlock, "lock/unlock"),
    make_method<wire::CampaignRequest, wire::CampaignResponse>(
      "/v3electionpb.Election/Campaign", &self::campaign, "election/campaign"),
    make_method<wire::ProclaimRequest, wire::HeaderOnlyResponse>(
      "/v3electionpb.Election/Proclaim", &self::proclaim, "election/proclaim"),
    make_method<wire::ProclaimRequest, wire::HeaderOnlyResponse>("/v3electionpb.Election/Resign",
                                                                 &self::resign, "election/resign"),
    make_method<wire::LeaderRequest, wire::LeaderResponse>("/v3electionpb.Election/Leader",
                                                           &self::leader, "election/leader"),
    make_method<wire::LeaderRequest, wire::LeaderResponse>("/v3electionpb.Election/Observe",
                                                           &self::observe, "election/observe",
                                                           call_type::server_stream),
  };
}

std::vector<etcd_service::method> etcd_service::cluster_methods() {
  using self = etcd_service;
  return {
    make_method<wire::MemberListRequest, wire::MemberListResponse>(
      "/etcdserverpb.Cluster/MemberList", &self::members, "cluster/member/list"),
    make_method<wire::MemberAddRequest, wire::MemberAddResponse>(
      "/etcdserverpb.Cluster/MemberAdd", &self::add_member, "cluster/member/add"),
    make_method<wire::MemberRequest, wire::MemberListResponse>(
      "/etcdserverpb.Cluster/MemberRemove", &self::remove_member, "cluster/member/remove"),
    make_method<wire::MemberUpdateRequest, wire::MemberListResponse>(
      "/etcdserverpb.Cluster/MemberUpdate", &self::update_member, "cluster/member/update"),
    make_method<wire::MemberRequest, wire::MemberListResponse>(
      "/etcdserverpb.Cluster/MemberPromote", &self::promote_member, "cluster/member/promote"),
    make_method<wire::EmptyRequest, wire::StatusResponse>("/etcdserverpb.Maintenance/Status",
                                                          &self::status, "maintenance/status"),
    make_method<wire::AlarmRequest, wire::AlarmResponse>("/etcdserverpb.Maintenance/Alarm",
                                                         &self::alarm, "maintenance/alarm"),
    make_method<wire::EmptyRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Maintenance/Defragment", &self::defragment, "maintenance/defragment"),
    make_method<wire::HashRequest, wire::HashResponse>("/etcdserverpb.Maintenance/Hash",
                                                       &self::hash, "maintenance/hash"),
    make_method<wire::HashRequest, wire::HashResponse>("/etcdserverpb.Maintenance/HashKV",
                                                       &self::hash, "maintenance/hashkv"),
    make_method<wire::EmptyRequest, wire::SnapshotResponse>("/etcdserverpb.Maintenance/Snapshot",
                                                            &self::snapshot, "maintenance/snapshot",
                                                            call_type::server_stream),
    make_method<wire::MoveLeaderRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Maintenance/MoveLeader", &self::move_leader,
      "maintenance/transfer-leadership"),
  };
}

std::vector<etcd_service::method> etcd_service::auth_methods() {
  using self = etcd_service;
  return {
    make_method<wire::UserRequest, wire::AuthenticateResponse>(
      "/etcdserverpb.Auth/Authenticate", &self::authenticate, "auth/authenticate"),
    make_method<wire::EmptyRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/AuthEnable",
                                                              &self::enable_auth, "auth/enable"),
    make_method<wire::EmptyRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/AuthDisable",
                                                              &self::disable_auth, "auth/disable"),
    make_method<wire::EmptyRequest, wire::AuthStatusResponse>("/etcdserverpb.Auth/AuthStatus",
                                                              &self::auth_status, "auth/status"),
    make_method<wire::UserAddRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/UserAdd",
                                                                &self::add_user, "auth/user/add"),
    make_method<wire::UserRequest, wire::RolesResponse>("/etcdserverpb.Auth/UserGet",
                                                        &self::get_user, "auth/user/get"),
    make_method<wire::EmptyRequest, wire::UsersResponse>("/etcdserverpb.Auth/UserList",
                                                         &self::list_users, "auth/user/list"),
    make_method<wire::UserRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/UserDelete", &self::delete_user, "auth/user/delete"),
    make_method<wire::PasswordChangeRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/UserChangePassword", &self::change_password, "auth/user/changepw"),
    make_method<wire::GrantRoleRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/UserGrantRole", &self::grant_role, "auth/user/grant"),
    make_method<wire::RevokeRoleRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/UserRevokeRole", &self::revoke_role, "auth/user/revoke"),
    make_method<wire::RoleAddRequest, wire::HeaderOnlyResponse>("/etcdserverpb.Auth/RoleAdd",
                                                                &self::add_role, "auth/role/add"),
    make_method<wire::RoleRequest, wire::PermissionsResponse>("/etcdserverpb.Auth/RoleGet",
                                                              &self::get_role, "auth/role/get"),
    make_method<wire::EmptyRequest, wire::RolesResponse>("/etcdserverpb.Auth/RoleList",
                                                         &self::list_roles, "auth/role/list"),
    make_method<wire::RoleRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/RoleDelete", &self::delete_role, "auth/role/delete"),
    make_method<wire::GrantPermissionRequest, wire::HeaderOnlyResponse>(
      "/etcdserverpb.Auth/RoleGrantPermission", &self::grant_permission, "auth/role/grant"),
    make_method<wire::RevokePermissionRequest, wire::HeaderOnlyResponse>(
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
