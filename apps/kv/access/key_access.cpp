#include "apps/kv/access/key_access.hpp"

#include <algorithm>

namespace kv {

key_access::key_access(const access_control& access, const lease_table& leases,
                       const credentials& caller)
  : rules_{access.rules}, leases_{leases} {
  if (!rules_.is_enabled)
    return;
  identity_ = access.identify(caller);
  is_unrestricted_ = rules_.has_role(identity_.user, root_name);
}

bool key_access::allows(access_mode mode, const std::string& key,
                        std::string_view range_end) const {
  return rules_.allows(identity_.user, mode, interval_of(key, range_end));
}

bool key_access::allows(const range_query& request) const {
  return allows(access_mode::read, request.key, request.range_end);
}

/// A key that joins a lease could keep others from revoking it, so that needs the same right.
bool key_access::allows(const put_request& request) const {
  return allows(access_mode::write, request.key)
         && (!request.wants_previous || allows(access_mode::read, request.key))
         && allows(lease_use{request.lease});
}

bool key_access::allows(const erase_request& request) const {
  return allows(access_mode::write, request.key, request.range_end)
         && (!request.wants_previous || allows(access_mode::read, request.key, request.range_end));
}

bool key_access::allows(const operation& op) const {
  switch (op.kind) {
    case operation::kind::range: return allows(op.range);
    case operation::kind::put: return allows(op.put);
    case operation::kind::erase: return allows(op.erase);
    case operation::kind::transaction: return allows(op.transaction);
    case operation::kind::none: break; // The store refuses an empty operation.
  }
  return true;
}

/// Both branches are checked, so that a refusal tells nothing about the conditions.
bool key_access::allows(const transaction& request) const {
  const auto may_compare = [this](const condition& compare) {
    return allows(access_mode::read, compare.key, compare.range_end);
  };
  const auto may_run = [this](const operation& op) { return allows(op); };
  return std::all_of(request.conditions.begin(), request.conditions.end(), may_compare)
         && std::all_of(request.success.begin(), request.success.end(), may_run)
         && std::all_of(request.failure.begin(), request.failure.end(), may_run);
}

bool key_access::allows(const lease_use& request) const {
  const auto keys = leases_.keys_of(request.id);
  return std::all_of(keys.begin(), keys.end(),
                     [&](const std::string& key) { return allows(request.mode, key); });
}

} // namespace kv
