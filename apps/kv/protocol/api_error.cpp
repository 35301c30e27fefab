#include "apps/kv/protocol/api_error.hpp"

#include "apps/kv/protocol/json_text.hpp"

#include <caucus/outcome_error.hpp>

namespace kv {

namespace {

api_error to_access_error(store_error error) {
  switch (error) {
    case store_error::user_empty: return {3, "etcdserver: user name is empty"};
    case store_error::invalid_token: return {16, "etcdserver: invalid auth token"};
    case store_error::permission_denied: return {7, "etcdserver: permission denied"};
    case store_error::authentication_off: return {9, "etcdserver: authentication is not enabled"};
    case store_error::authentication_failed:
      return {3, "etcdserver: authentication failed, invalid user ID or password"};
    case store_error::user_has_no_password:
      return {2, "auth: authentication failed, password was given for no password user"};
    case store_error::root_user_missing: return {9, "etcdserver: root user does not exist"};
    case store_error::root_role_missing:
      return {9, "etcdserver: root user does not have root role"};
    case store_error::user_exists: return {9, "etcdserver: user name already exists"};
    case store_error::user_not_found: return {9, "etcdserver: user name not found"};
    case store_error::role_empty: return {3, "etcdserver: role name is empty"};
    case store_error::role_exists: return {9, "etcdserver: role name already exists"};
    case store_error::role_not_found: return {9, "etcdserver: role name not found"};
    case store_error::role_not_granted: return {9, "etcdserver: role is not granted to the user"};
    case store_error::permission_not_granted:
      return {9, "etcdserver: permission is not granted to the role"};
    case store_error::invalid_access_change: return {3, "etcdserver: invalid auth management"};
    case store_error::too_many_users:
      return {8, "caucus-kv: the users and roles take more than 16 MiB: delete some"};
    default: return {13, "etcdserver: unknown error"};
  }
}

} // namespace

unsigned api_error::http_status() const {
  switch (code) {
    case 3:
    case 9:
    case 11: return 400;
    case 4: return 504;
    case 5: return 404;
    case 6: return 409;
    case 7: return 403;
    case 8: return 429;
    case 12: return 501;
    case 14: return 503;
    case 16: return 401;
    default: return 500;
  }
}

api_error to_api_error(store_error error) {
  switch (error) {
    case store_error::key_empty: return {3, "etcdserver: key is not provided"};
    case store_error::key_not_found: return {3, "etcdserver: key not found"};
    case store_error::value_provided: return {3, "etcdserver: value is provided"};
    case store_error::lease_provided: return {3, "etcdserver: lease is provided"};
    case store_error::duplicate_key: return {3, "etcdserver: duplicate key given in txn request"};
    case store_error::too_many_operations:
      return {3, "etcdserver: too many operations in txn request"};
    case store_error::compacted:
      return {11, "etcdserver: mvcc: required revision has been compacted"};
    case store_error::future_revision:
      return {11, "etcdserver: mvcc: required revision is a future revision"};
    case store_error::lease_not_found: return {5, "etcdserver: requested lease not found"};
    case store_error::lease_exists: return {9, "etcdserver: lease already exists"};
    case store_error::ttl_too_long: return {11, "etcdserver: too large lease TTL"};
    case store_error::no_space: return {8, "etcdserver: mvcc: database space exceeded"};
    case store_error::answer_too_large:
      return {8, "caucus-kv: the answer is larger than --answer-mib: ask for fewer keys at a time, "
                 "or raise that (beside etcd's flags: --caucus-answer-mib)"};
    case store_error::corrupt: return {15, "etcdserver: corrupt cluster"};
    case store_error::too_many_alarms:
      return {8, "caucus-kv: too many alarms are raised: disarm some"};
    default: return to_access_error(error);
  }
}

api_error to_api_error(const caf::error& error) {
  if (!caucus::is_not_executed(error))
    return timed_out;
  return caucus::errc{error.code()} == caucus::errc::proposal_too_large ? too_large : no_leader;
}

caucus::http::response error_response(const api_error& error) {
  json body{{"error", error.text}, {"message", error.text}, {"code", error.code}};
  // The client `caucus-kv` tries another node if it finds "no leader".
  if (error.text == stopping.text)
    body["hint"] = "no leader can be reached through this node";
  return {.status = error.http_status(), .body = to_json_text(body)};
}

std::string error_stream_line(const api_error& error) {
  return to_json_text({{"error",
                        {{"grpc_code", error.code},
                         {"code", error.code},
                         {"http_code", error.http_status()},
                         {"message", error.text},
                         {"http_status", error.http_status() == 503   ? "Service Unavailable"
                                         : error.http_status() == 401 ? "Unauthorized"
                                         : error.http_status() == 403 ? "Forbidden"
                                                                      : "Bad Request"}}}})
         + "\n";
}

} // namespace kv
