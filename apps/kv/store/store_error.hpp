#pragma once

#include <cstdint>

namespace kv {

/// The reason why the store refuses a request. A refused request has no effect. The numbers are
/// stored in snapshots, so add new values at the end.
enum class store_error : uint8_t {
  none,
  key_empty,
  key_not_found,       ///< A put keeps the value or the lease of a key that doesn't exist.
  value_provided,      ///< A put has a value although it asks to keep the old one.
  lease_provided,      ///< A put has a lease although it asks to keep the old one.
  duplicate_key,       ///< A transaction puts a key twice, or both puts and deletes it.
  too_many_operations, ///< A transaction exceeds the limit for its lists.
  compacted,           ///< The requested revision has been compacted.
  future_revision,     ///< The requested revision doesn't exist yet.
  lease_not_found,
  lease_exists, ///< A grant names the id of an existing lease.
  ttl_too_long,
  no_space,
  answer_too_large, ///< The answer would exceed the size limit that came with the request.
  corrupt,          ///< An operator has raised the alarm CORRUPT.
  too_many_alarms,
  needs_rules_3,

  // Authentication.
  user_empty, ///< The caller has no credentials, or a new user has no name.
  invalid_token,
  permission_denied,
  authentication_off,
  authentication_failed,
  user_has_no_password,

  // Changes of users and roles.
  root_user_missing,
  root_role_missing,
  user_exists,
  user_not_found,
  role_empty,
  role_exists,
  role_not_found,
  role_not_granted,
  permission_not_granted,
  invalid_access_change, ///< It would lock out root, or has an empty range of keys.
  too_many_users,        ///< The users and roles exceed `access_rules::bytes_max`.
};

} // namespace kv
