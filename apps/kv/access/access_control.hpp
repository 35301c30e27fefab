#pragma once

#include "apps/kv/access/access_rules.hpp"
#include "apps/kv/access/credentials.hpp"
#include "apps/kv/access/token_table.hpp"

namespace kv {

/// A question about the caller, the users or the roles.
struct access_query {
  enum class kind : uint8_t {
    any_user,      ///< Only checks that the caller is a user.
    root_user,     ///< Only checks that the caller has the role `root`.
    password_hash, ///< Of the user `name`, who wants to log in. It needs no credentials.
    list_users,
    list_roles,
    get_user,
    get_role,
  };

  enum kind kind = kind::any_user;
  std::string name{};
};

struct access_answer {
  store_error error = store_error::none;
  int64_t revision = 0; ///< The store's revision.
  bool is_enabled = false;
  uint64_t rules_revision = 0;
  std::string caller{}; ///< The caller's user name. It may be empty if authentication is off.
  std::string password_hash{};
  std::vector<std::string> names{}; ///< The users, the roles, or the roles of one user.
  std::vector<permission> permissions{};
};

/// The command that records a new token, after a node has checked the user's password.
struct login_request {
  std::string user;
  std::string password_hash; ///< The login fails if the password has changed since the check.
  std::string token_digest;
  int64_t lifetime_ms = 0;
};

/// Decides who a caller is, and lets root manage the users and roles. It is part of the replicated
/// state, so each request is judged by the rules that hold at its place in the log.
struct access_control {
  access_rules rules;
  token_table tokens;

  struct identity {
    store_error error = store_error::none;
    std::string user{};
  };
  /// Never fails while authentication is off.
  [[nodiscard]] identity identify(const credentials& caller) const;
  [[nodiscard]] store_error check_root(const credentials& caller) const;
  /// Leaves `access_answer::revision` to the caller.
  [[nodiscard]] access_answer answer(const credentials& caller, const access_query& query) const;

  store_error change(const credentials& caller, const access_change& request);
  store_error log_in(const login_request& request, int64_t now_ms);
};

} // namespace kv
