#include "apps/kv/store/request_check.hpp"

#include "apps/kv/store/interval_set.hpp"

#include <algorithm>
#include <set>

namespace kv {

namespace {

store_error check(const operation& op, size_t limit) {
  switch (op.kind) {
    case operation::kind::range: return check(op.range);
    case operation::kind::put: return check(op.put);
    case operation::kind::erase: return check(op.erase);
    case operation::kind::transaction: return check_lists(op.transaction, limit);
    case operation::kind::none: break;
  }
  return store_error::key_not_found; // etcd returns this error for an empty operation.
}

/// The keys that a branch writes, including all that its nested transactions may write.
struct write_set {
  std::set<std::string> put;
  interval_set erased;
};

/// Adds the puts of one branch of a nested transaction. Only one of the two branches runs, so both
/// may put the same key: `allowed` has the keys of the other branch.
/// @returns false if a put conflicts with another write.
bool merge_puts(write_set& writes, const write_set& nested, const std::set<std::string>& allowed) {
  for (const auto& key : nested.put) {
    if (writes.erased.contains(key) || (writes.put.contains(key) && !allowed.contains(key)))
      return false;
    writes.put.insert(key);
  }
  return true;
}

/// @returns nothing if a key is put twice, or both put and deleted.
std::optional<write_set> writes_of(const std::vector<operation>& branch) {
  write_set writes;
  for (const auto& op : branch)
    if (op.kind == operation::kind::erase)
      writes.erased.add(interval_of(op.erase.key, op.erase.range_end));
  for (const auto& op : branch) {
    if (op.kind != operation::kind::transaction)
      continue;
    const auto success = writes_of(op.transaction.success);
    const auto failure = writes_of(op.transaction.failure);
    if (!success || !failure || !merge_puts(writes, *success, {})
        || !merge_puts(writes, *failure, success->put))
      return std::nullopt;
    for (const auto* nested : {&*success, &*failure})
      for (const auto& [first, end] : nested->erased.intervals())
        writes.erased.add({first, end});
  }
  for (const auto& op : branch)
    if (op.kind == operation::kind::put
        && (writes.erased.contains(op.put.key) || !writes.put.insert(op.put.key).second))
      return std::nullopt;
  return writes;
}

} // namespace

store_error check(const range_query& request) {
  return request.key.empty() ? store_error::key_empty : store_error::none;
}

store_error check(const put_request& request) {
  return request.key.empty()                             ? store_error::key_empty
         : request.keeps_value && !request.value.empty() ? store_error::value_provided
         : request.keeps_lease && request.lease != 0     ? store_error::lease_provided
                                                         : store_error::none;
}

store_error check(const erase_request& request) {
  return request.key.empty() ? store_error::key_empty : store_error::none;
}

store_error check_lists(const transaction& request, size_t limit) {
  const auto longest =
    std::max({request.conditions.size(), request.success.size(), request.failure.size()});
  if (longest > limit)
    return store_error::too_many_operations;
  for (const auto& compare : request.conditions)
    if (compare.key.empty())
      return store_error::key_empty;
  for (const auto* branch : {&request.success, &request.failure})
    for (const auto& op : *branch)
      if (const auto error = check(op, limit - longest); error != store_error::none)
        return error;
  return store_error::none;
}

bool may_put(const transaction& request) {
  const auto puts = [](const operation& op) {
    return op.kind == operation::kind::put
           || (op.kind == operation::kind::transaction && may_put(op.transaction));
  };
  return std::any_of(request.success.begin(), request.success.end(), puts)
         || std::any_of(request.failure.begin(), request.failure.end(), puts);
}

store_error check(const transaction& request, size_t list_limit) {
  if (const auto error = check_lists(request, list_limit); error != store_error::none)
    return error;
  return writes_of(request.success) && writes_of(request.failure) ? store_error::none
                                                                  : store_error::duplicate_key;
}

} // namespace kv
