#include "apps/kv/access/access_rules.hpp"

#include <algorithm>
#include <utility>

namespace kv {

namespace {

using change_kind = enum access_change::kind;

/// The approximate memory of one user, role, grant or permission, without its strings.
constexpr uint64_t access_entry_bytes = 100;

uint64_t memory_of(const access_rules& rules) {
  uint64_t bytes = 0;
  for (const auto& [name, account] : rules.users) {
    bytes += access_entry_bytes + name.size() + account.password_hash.size();
    for (const auto& role : account.roles)
      bytes += access_entry_bytes + role.size();
  }
  for (const auto& [name, permissions] : rules.roles) {
    bytes += access_entry_bytes + name.size();
    for (const auto& granted : permissions)
      bytes += access_entry_bytes + granted.key.size() + granted.range_end.size();
  }
  return bytes;
}

bool adds_entry(change_kind kind) {
  return kind == change_kind::add_user || kind == change_kind::grant_role
         || kind == change_kind::add_role || kind == change_kind::grant_permission;
}

/// Whether the change would leave nobody who can manage the store.
bool removes_root(const access_change& change) {
  return (change.kind == change_kind::delete_user && change.user == root_name)
         || (change.kind == change_kind::delete_role && change.role == root_name)
         || (change.kind == change_kind::revoke_role && change.user == root_name
             && change.role == root_name);
}

store_error enable(access_rules& rules) {
  const std::string root{root_name};
  if (!rules.users.contains(root))
    return store_error::root_user_missing;
  if (!rules.has_role(root, root))
    return store_error::root_role_missing;
  rules.is_enabled = true;
  return store_error::none;
}

store_error add_user(access_rules& rules, const access_change& change) {
  if (change.user.empty())
    return store_error::user_empty;
  const user_account account{change.password_hash, {}, change.has_no_password};
  return rules.users.try_emplace(change.user, account).second ? store_error::none
                                                              : store_error::user_exists;
}

store_error change_user(access_rules& rules, const access_change& change) {
  const auto found = rules.users.find(change.user);
  if (found == rules.users.end())
    return store_error::user_not_found;
  auto& account = found->second;
  auto& roles = account.roles;
  if (change.kind == change_kind::delete_user) {
    rules.users.erase(found);
  } else if (change.kind == change_kind::change_password) {
    account.password_hash = account.has_no_password ? "" : change.password_hash;
  } else if (change.kind == change_kind::revoke_role) {
    return std::erase(roles, change.role) > 0 ? store_error::none : store_error::role_not_granted;
  } else if (change.role == root_name || rules.roles.contains(change.role)) {
    roles.insert(std::lower_bound(roles.begin(), roles.end(), change.role), change.role);
  } else {
    return store_error::role_not_found;
  }
  return store_error::none;
}

store_error add_role(access_rules& rules, const std::string& role) {
  if (role.empty())
    return store_error::role_empty;
  return rules.roles.try_emplace(role).second ? store_error::none : store_error::role_exists;
}

bool is_valid(const permission& granted) {
  const auto keys = interval_of(granted.key, granted.range_end);
  return !granted.key.empty() && !keys.is_past(keys.first);
}

store_error change_role(access_rules& rules, const access_change& change) {
  const auto& named = change.permission;
  if (change.kind == change_kind::grant_permission && !is_valid(named))
    return store_error::invalid_access_change;
  const auto found = rules.roles.find(change.role);
  if (found == rules.roles.end())
    return store_error::role_not_found;
  if (change.kind == change_kind::delete_role) {
    rules.roles.erase(found);
    for (auto& [name, account] : rules.users)
      std::erase(account.roles, change.role);
    return store_error::none;
  }
  auto& permissions = found->second;
  const auto is_same_range = [&](const permission& granted) {
    return granted.key == named.key && granted.range_end == named.range_end;
  };
  if (change.kind == change_kind::revoke_permission)
    return std::erase_if(permissions, is_same_range) > 0 ? store_error::none
                                                         : store_error::permission_not_granted;
  const auto is_later = [&](const permission& granted) { return granted.key > named.key; };
  // A role that was imported from etcd may have the same range more than once.
  auto place = std::find_if(permissions.begin(), permissions.end(), is_same_range);
  if (place == permissions.end())
    place = std::find_if(permissions.begin(), permissions.end(), is_later);
  place = permissions.insert(place, named);
  permissions.erase(std::remove_if(std::next(place), permissions.end(), is_same_range),
                    permissions.end());
  return store_error::none;
}

store_error execute(access_rules& rules, const access_change& change) {
  switch (change.kind) {
    case change_kind::enable: return enable(rules);
    case change_kind::disable: rules.is_enabled = false; return store_error::none;
    case change_kind::add_user: return add_user(rules, change);
    case change_kind::delete_user:
    case change_kind::change_password:
    case change_kind::grant_role:
    case change_kind::revoke_role: return change_user(rules, change);
    case change_kind::add_role: return add_role(rules, change.role);
    case change_kind::delete_role:
    case change_kind::grant_permission:
    case change_kind::revoke_permission: return change_role(rules, change);
  }
  return store_error::invalid_access_change;
}

} // namespace

store_error access_rules::apply(const access_change& change) {
  if ((change.kind == change_kind::disable && !is_enabled)
      || (change.kind == change_kind::grant_role && has_role(change.user, change.role)))
    return store_error::none;
  if (is_enabled && removes_root(change))
    return store_error::invalid_access_change;
  if (adds_entry(change.kind) && memory_of(*this) > bytes_max)
    return store_error::too_many_users;
  const auto error = execute(*this, change);
  if (error == store_error::none && change.kind != change_kind::enable)
    ++revision;
  return error;
}

bool access_rules::has_role(const std::string& user, std::string_view role) const {
  const auto found = users.find(user);
  return found != users.end()
         && std::binary_search(found->second.roles.begin(), found->second.roles.end(), role);
}

bool access_rules::allows(const std::string& user, access_mode mode, const interval& keys) const {
  if (has_role(user, root_name))
    return true;
  const auto account = users.find(user);
  if (account == users.end())
    return false;
  // Each pass moves `uncovered` to the end of the permissions that contain it.
  auto uncovered = keys.first;
  for (bool has_advanced = true; std::exchange(has_advanced, false);) {
    for (const auto& name : account->second.roles) {
      const auto role = roles.find(name);
      if (role == roles.end())
        continue;
      for (const auto& granted : role->second) {
        if (granted.key > uncovered)
          break;
        if (granted.mode != mode && granted.mode != access_mode::read_write)
          continue;
        auto covered = interval_of(granted.key, granted.range_end);
        if (!covered.contains(uncovered))
          continue;
        if (!covered.end || keys.is_past(*covered.end))
          return true;
        uncovered = *std::move(covered.end);
        has_advanced = true;
      }
    }
  }
  return false;
}

} // namespace kv
