#include "apps/kv/access/secrets.hpp"
#include "apps/kv/grpc/etcd_service.hpp"
#include "apps/kv/grpc/to_wire.hpp"

#include <management.pb.h>

namespace kv {

namespace {

using access_change_kind = enum access_change::kind;
using access_query_kind = enum access_query::kind;

constexpr api_error login_unavailable{14, "caucus-kv: no leader has recorded the login; try again"};
constexpr api_error too_many_passwords{14, "caucus-kv: too many passwords are waiting; try again"};
constexpr api_error hash_given{3, "caucus-kv: send the password itself, not hashedPassword"};
constexpr api_error zero_in_password{3, "caucus-kv: a password can't contain a zero byte"};
constexpr api_error no_randomness{13, "caucus-kv: the system gives no random numbers"};

/// Returns a callback that responds with the message that `fill(Response&, answer)` completes.
template <class Response, class Filler>
auto respond_with(const rpc::call_ptr& call, Filler fill) {
  return [call, fill](const answer_origin& origin, const access_answer& answer) {
    Response response;
    fill_header(*response.mutable_header(), origin, answer.revision);
    fill(response, answer);
    call->answer(response.SerializeAsString());
  };
}

auto respond_with_roles(const rpc::call_ptr& call) {
  return respond_with<wire::RolesResponse>(call, [](auto& response, const access_answer& answer) {
    response.mutable_roles()->Add(answer.names.begin(), answer.names.end());
  });
}

/// etcd's Go client logs in whenever it reopens a watch, and gives the watch up for good at any of
/// etcd's own texts. So a login that may be repeated gets another text.
api_backend::error_callback login_error_callback(const rpc::call_ptr& call) {
  return [call](const api_error& error) {
    const bool may_repeat = error.text == no_leader.text || error.text == timed_out.text;
    finish_with_error(call, may_repeat ? login_unavailable : error);
  };
}

/// Runs a task that hashes a password, unless its client has gone in the meantime.
void run_slowly(background_worker& worker, const rpc::call_ptr& call, std::function<void()> task) {
  auto run = [call, task = std::move(task)] {
    try {
      if (!call->is_over())
        task();
    } catch (const std::runtime_error&) {
      finish_with_error(call, no_randomness);
    }
  };
  if (!worker.submit(std::move(run), [call] { return call->is_over(); }))
    finish_with_error(call, too_many_passwords);
}

} // namespace

void etcd_service::authenticate(grpc_call call, const std::string& message) const {
  wire::UserRequest request;
  if (!parse(call, message, request))
    return;
  const etcd_service self{acting_for({})};
  const auto check_password = [self, call, request](const answer_origin&,
                                                    const access_answer& answer) {
    run_slowly(self.services_->passwords, call, [self, call, request, hash = answer.password_hash] {
      if (matches_hash(request.password(), hash))
        self.log_in(call, request.name(), hash);
      else
        finish_with_error(call, to_api_error(store_error::authentication_failed));
    });
  };
  // Clients go on without a token if authentication is off, which must also work without a leader.
  self.ask_access(cluster_->is_leaderless() ? store_->local : store_->linearizable,
                  {access_query_kind::password_hash, request.name()}, check_password,
                  login_error_callback(call));
}

void etcd_service::log_in(grpc_call call, const std::string& user,
                          const std::string& password_hash) const {
  const auto token = make_token();
  ask<change_answer>(
    store_->linearizable,
    [call, token](const answer_origin& origin, const change_answer& answer) {
      wire::AuthenticateResponse response;
      fill_header(*response.mutable_header(), origin, answer.revision);
      response.set_token(token);
      call->answer(response.SerializeAsString());
    },
    login_error_callback(call),
    login_request{user, password_hash, digest_of_token(token),
                  services_->renewals.lifetime().count()});
}

void etcd_service::auth_status(grpc_call call, const std::string& /*message*/) const {
  const auto fill = [](wire::AuthStatusResponse& response, const access_answer& answer) {
    response.set_enabled(answer.is_enabled);
    response.set_authrevision(answer.rules_revision);
  };
  ask_access(store_->linearizable, {access_query_kind::root_user},
             respond_with<wire::AuthStatusResponse>(call, fill), error_callback_for(call));
}

void etcd_service::list_users(grpc_call call, const std::string& /*message*/) const {
  const auto fill = [](wire::UsersResponse& response, const access_answer& answer) {
    response.mutable_users()->Add(answer.names.begin(), answer.names.end());
  };
  ask_access(store_->linearizable, {access_query_kind::list_users},
             respond_with<wire::UsersResponse>(call, fill), error_callback_for(call));
}

void etcd_service::list_roles(grpc_call call, const std::string& /*message*/) const {
  ask_access(store_->linearizable, {access_query_kind::list_roles}, respond_with_roles(call),
             error_callback_for(call));
}

void etcd_service::get_user(grpc_call call, const std::string& message) const {
  if (wire::UserRequest request; parse(call, message, request))
    ask_access(store_->linearizable, {access_query_kind::get_user, request.name()},
               respond_with_roles(call), error_callback_for(call));
}

void etcd_service::get_role(grpc_call call, const std::string& message) const {
  const auto fill = [](wire::PermissionsResponse& response, const access_answer& answer) {
    for (const auto& granted : answer.permissions) {
      auto& listed = *response.add_perm();
      listed.set_permtype(static_cast<wire::Permission::Type>(granted.mode));
      listed.set_key(granted.key);
      listed.set_range_end(granted.range_end);
    }
  };
  if (wire::RoleRequest request; parse(call, message, request))
    ask_access(store_->linearizable, {access_query_kind::get_role, request.role()},
               respond_with<wire::PermissionsResponse>(call, fill), error_callback_for(call));
}

void etcd_service::change_access(grpc_call call, access_change change) const {
  forward<change_answer>(store_->linearizable, call, as_header, caller(), std::move(change));
}

void etcd_service::change_access_with_password(grpc_call call, access_change change,
                                               std::string password) const {
  const auto hash_and_send = [self = *this, call, change = std::move(change),
                              password = std::move(password)] {
    auto hash = hash_password(password, self.settings().bcrypt_cost);
    if (!hash)
      return finish_with_error(call, zero_in_password);
    auto with_hash = change;
    with_hash.password_hash = *std::move(hash);
    self.change_access(call, std::move(with_hash));
  };
  // The command checks the caller again. This check keeps others from using up the processor.
  require_root([services = services_, call,
                hash_and_send] { run_slowly(services->passwords, call, hash_and_send); },
               error_callback_for(call));
}

void etcd_service::enable_auth(grpc_call call, const std::string& /*message*/) const {
  change_access(call, {access_change_kind::enable});
}

void etcd_service::disable_auth(grpc_call call, const std::string& /*message*/) const {
  change_access(call, {access_change_kind::disable});
}

void etcd_service::add_user(grpc_call call, const std::string& message) const {
  wire::UserAddRequest request;
  if (!parse(call, message, request))
    return;
  access_change change{.kind = access_change_kind::add_user,
                       .user = request.name(),
                       .has_no_password = request.options().no_password()};
  if (change.has_no_password)
    change_access(call, std::move(change));
  else if (request.password().empty() && !request.hashedpassword().empty())
    finish_with_error(call, hash_given);
  else
    change_access_with_password(call, std::move(change), request.password());
}

void etcd_service::change_password(grpc_call call, const std::string& message) const {
  wire::PasswordChangeRequest request;
  if (!parse(call, message, request))
    return;
  access_change change{.kind = access_change_kind::change_password, .user = request.name()};
  if (!request.password().empty())
    change_access_with_password(call, std::move(change), request.password());
  else if (!request.hashedpassword().empty())
    finish_with_error(call, hash_given);
  else
    change_access(call, std::move(change)); // As in etcd, no password is accepted afterwards.
}

void etcd_service::delete_user(grpc_call call, const std::string& message) const {
  if (wire::UserRequest request; parse(call, message, request))
    change_access(call, {access_change_kind::delete_user, request.name()});
}

void etcd_service::grant_role(grpc_call call, const std::string& message) const {
  if (wire::GrantRoleRequest request; parse(call, message, request))
    change_access(call, {access_change_kind::grant_role, request.user(), request.role()});
}

void etcd_service::revoke_role(grpc_call call, const std::string& message) const {
  if (wire::RevokeRoleRequest request; parse(call, message, request))
    change_access(call, {access_change_kind::revoke_role, request.name(), request.role()});
}

void etcd_service::add_role(grpc_call call, const std::string& message) const {
  if (wire::RoleAddRequest request; parse(call, message, request))
    change_access(call, {.kind = access_change_kind::add_role, .role = request.name()});
}

void etcd_service::delete_role(grpc_call call, const std::string& message) const {
  if (wire::RoleRequest request; parse(call, message, request))
    change_access(call, {.kind = access_change_kind::delete_role, .role = request.role()});
}

void etcd_service::grant_permission(grpc_call call, const std::string& message) const {
  wire::GrantPermissionRequest request;
  if (!parse(call, message, request))
    return;
  if (!request.has_perm())
    return finish_with_error(call, {3, "etcdserver: permission not given"});
  const auto& granted = request.perm();
  if (!wire::Permission::Type_IsValid(granted.permtype()))
    return finish_with_error(call, malformed_request);
  change_access(call, {.kind = access_change_kind::grant_permission,
                       .role = request.name(),
                       .permission = {static_cast<access_mode>(granted.permtype()), granted.key(),
                                      granted.range_end()}});
}

void etcd_service::revoke_permission(grpc_call call, const std::string& message) const {
  if (wire::RevokePermissionRequest request; parse(call, message, request))
    change_access(call, {.kind = access_change_kind::revoke_permission,
                         .role = request.role(),
                         .permission = {.key = request.key(), .range_end = request.range_end()}});
}

} // namespace kv
