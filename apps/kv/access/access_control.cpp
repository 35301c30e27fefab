#include "apps/kv/access/access_control.hpp"

namespace kv {

namespace {

using query_kind = enum access_query::kind;

template <class Map>
std::vector<std::string> names_in(const Map& entries) {
  std::vector<std::string> names;
  names.reserve(entries.size());
  for (const auto& entry : entries)
    names.push_back(entry.first);
  return names;
}

access_answer find_password_hash(const access_rules& rules, const std::string& user) {
  if (!rules.is_enabled)
    return {.error = store_error::authentication_off};
  const auto found = rules.users.find(user);
  if (found == rules.users.end())
    return {.error = store_error::authentication_failed};
  if (found->second.has_no_password)
    return {.error = store_error::user_has_no_password};
  return {.password_hash = found->second.password_hash};
}

access_answer look_up(const access_rules& rules, const access_query& query) {
  if (query.kind == query_kind::list_users)
    return {.names = names_in(rules.users)};
  if (query.kind == query_kind::list_roles)
    return {.names = names_in(rules.roles)};
  if (query.kind == query_kind::get_user) {
    const auto found = rules.users.find(query.name);
    return found == rules.users.end() ? access_answer{.error = store_error::user_not_found}
                                      : access_answer{.names = found->second.roles};
  }
  if (query.kind != query_kind::get_role)
    return {};
  const auto found = rules.roles.find(query.name);
  if (found == rules.roles.end())
    return {.error = store_error::role_not_found};
  if (query.name == root_name)
    return {.permissions = {{access_mode::read_write, "", std::string(1, '\0')}}};
  return {.permissions = found->second};
}

} // namespace

access_control::identity access_control::identify(const credentials& caller) const {
  if (!rules.is_enabled)
    return {.user = caller.user};
  if (!caller.token_digest.empty()) {
    const auto* token = tokens.find(caller.token_digest);
    return token == nullptr ? identity{store_error::invalid_token} : identity{.user = token->user};
  }
  if (caller.user.empty())
    return {store_error::user_empty};
  // A certificate may name anybody.
  return rules.users.contains(caller.user) ? identity{.user = caller.user}
                                           : identity{store_error::permission_denied};
}

store_error access_control::check_root(const credentials& caller) const {
  const auto [error, user] = identify(caller);
  if (error != store_error::none || !rules.is_enabled)
    return error;
  return rules.has_role(user, root_name) ? store_error::none : store_error::permission_denied;
}

access_answer access_control::answer(const credentials& caller, const access_query& query) const {
  if (query.kind == query_kind::password_hash)
    return find_password_hash(rules, query.name);
  auto [error, user] = identify(caller);
  const bool is_about_caller =
    query.kind == query_kind::any_user || (query.kind == query_kind::get_user && query.name == user)
    || (query.kind == query_kind::get_role && rules.has_role(user, query.name));
  if (error == store_error::none && !is_about_caller)
    error = check_root(caller);
  if (error != store_error::none)
    return {.error = error};
  auto result = look_up(rules, query);
  result.is_enabled = rules.is_enabled;
  result.rules_revision = rules.revision;
  result.caller = std::move(user);
  return result;
}

store_error access_control::change(const credentials& caller, const access_change& request) {
  using kind = enum access_change::kind;
  auto error = check_root(caller);
  if (error == store_error::none)
    error = rules.apply(request);
  if (error != store_error::none)
    return error;
  if (request.kind == kind::disable)
    tokens = {};
  else if (request.kind == kind::delete_user || request.kind == kind::change_password)
    tokens.remove_all_of(request.user);
  return store_error::none;
}

store_error access_control::log_in(const login_request& request, int64_t now_ms) {
  const auto current = find_password_hash(rules, request.user);
  if (current.error != store_error::none)
    return current.error;
  if (current.password_hash != request.password_hash)
    return store_error::authentication_failed;
  tokens.add(request.token_digest, {request.user, now_ms + request.lifetime_ms});
  return store_error::none;
}

} // namespace kv
