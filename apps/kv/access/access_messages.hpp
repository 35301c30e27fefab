#pragma once

// Serialization of users, roles and tokens, and of the requests about them. The log and snapshots
// store these, so add new fields with `caucus::since`.

#include "apps/kv/access/access_control.hpp"

#include <caucus/versioned.hpp>

namespace kv {

/// Has no version, because it precedes every command of an authenticated client.
template <class F>
auto inspect(F& f, credentials& x) {
  return caucus::spelling::each(f, x.token_digest, x.user);
}

template <class F>
auto inspect(F& f, permission& x) {
  return caucus::spelling::each(f, x.mode, x.key, x.range_end);
}

template <class F>
auto inspect(F& f, user_account& x) {
  return caucus::spelling::each(f, x.password_hash, x.roles, x.has_no_password);
}

template <class F>
auto inspect(F& f, login_token& x) {
  return caucus::spelling::each(f, x.user, x.expiry_ms);
}

template <class F>
auto inspect(F& f, access_rules& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "access_rules", field("is_enabled", x.is_enabled),
                              field("revision", x.revision), field("users", x.users),
                              field("roles", x.roles));
}

template <class F>
auto inspect(F& f, access_control& x) {
  auto tokens = x.tokens.tokens();
  auto error = caucus::versioned<1>(f, "access_control", caucus::field("rules", x.rules),
                                    caucus::field("tokens", tokens));
  if constexpr (F::is_loading)
    x.tokens = token_table{std::move(tokens)};
  return error;
}

template <class F>
auto inspect(F& f, access_change& x) {
  using caucus::field;
  return caucus::versioned<1>(f, "access_change", field("kind", x.kind), field("user", x.user),
                              field("role", x.role), field("password_hash", x.password_hash),
                              field("has_no_password", x.has_no_password),
                              field("permission", x.permission));
}

template <class F>
auto inspect(F& f, login_request& x) {
  using caucus::field;
  return caucus::versioned<1>(
    f, "login_request", field("user", x.user), field("password_hash", x.password_hash),
    field("token_digest", x.token_digest), field("lifetime_ms", x.lifetime_ms));
}

template <class F>
auto inspect(F& f, access_query& x) {
  return caucus::spelling::each(f, x.kind, x.name);
}

template <class F>
auto inspect(F& f, access_answer& x) {
  return caucus::spelling::each(f, x.error, x.revision, x.is_enabled, x.rules_revision, x.caller,
                                x.password_hash, x.names, x.permissions);
}

} // namespace kv
