#include "apps/kv/store/store.hpp"

#include <algorithm>

namespace kv {

namespace {

/// The most leases that one command expires.
constexpr int expired_leases_max = 64;

template <class T>
bool compares(const T& a, comparison relation, const T& b) {
  switch (relation) {
    case comparison::equal: return a == b;
    case comparison::greater: return a > b;
    case comparison::less: return a < b;
    case comparison::not_equal: return a != b;
  }
  return false;
}

bool holds_for(const condition& compare, const record& entry) {
  switch (compare.target) {
    case compare_target::version: return compares(entry.version, compare.result, compare.number);
    case compare_target::created: return compares(entry.created, compare.result, compare.number);
    case compare_target::modified: return compares(entry.modified, compare.result, compare.number);
    case compare_target::lease: return compares(entry.lease, compare.result, compare.number);
    case compare_target::value: return compares(entry.value, compare.result, compare.value);
  }
  return false;
}

/// Calls `visitor` with each operation that will run, descending into nested transactions. Stops at
/// the first error and returns it.
template <class Iterator, class Visitor>
store_error for_each_operation(const transaction& request, Iterator& next_branch,
                               const Visitor& visitor) {
  for (const auto& op : *next_branch++ ? request.success : request.failure) {
    const auto error = op.kind == operation::kind::transaction
                         ? for_each_operation(op.transaction, next_branch, visitor)
                         : visitor(op);
    if (error != store_error::none)
      return error;
  }
  return store_error::none;
}

} // namespace

store::store(stored_store stored)
  : leases_{std::move(stored.leases), stored.clock}, bytes_max_{stored.bytes_max} {
  for (const auto& entry : stored.keys.records)
    leases_.attach(entry->lease, entry->key);
  keys_ = key_space{std::move(stored.keys)};
}

stored_store store::to_stored() const {
  return {keys_.to_stored(), leases_.to_stored(), bytes_max_, leases_.clock()};
}

range_answer store::range(const range_query& query, uint64_t answer_bytes_max) const {
  if (const auto error = check(query); error != store_error::none)
    return {.error = error};
  return keys_.range(query, answer_bytes_max);
}

put_answer store::put(const command_time& now, put_request request, uint64_t answer_bytes_max) {
  leases_.advance(now);
  for (const auto error :
       {check(request), is_full() ? store_error::no_space : store_error::none, check_lease(request),
        check_key_exists(request), reserve_answer(request, answer_bytes_max)})
    if (error != store_error::none)
      return {.error = error};
  auto answer = apply_put(std::move(request));
  keys_.commit(now.ms);
  return answer;
}

erase_answer store::erase(const command_time& now, const erase_request& request,
                          uint64_t answer_bytes_max) {
  leases_.advance(now);
  for (const auto error : {check(request), reserve_answer(request, answer_bytes_max)})
    if (error != store_error::none)
      return {.error = error};
  auto answer = apply_erase(request);
  keys_.commit(now.ms);
  return answer;
}

transaction_answer store::run(const command_time& now, transaction request,
                              uint64_t answer_bytes_max, size_t list_limit) {
  leases_.advance(now);
  branches chosen;
  auto error = check(request, list_limit);
  if (error == store_error::none && is_full() && may_put(request))
    error = store_error::no_space;
  if (error == store_error::none) {
    choose_branches(request, chosen);
    error = check_chosen(request, chosen);
  }
  if (error == store_error::none && answer_bytes_max != UINT64_MAX)
    error = reserve_answer(request, chosen, answer_bytes_max);
  if (error != store_error::none) {
    transaction_answer failed;
    failed.error = error;
    return failed;
  }
  auto next = chosen.cbegin();
  auto answer = apply_transaction(std::move(request), next);
  keys_.commit(now.ms);
  return answer;
}

store_error store::check_lease(const put_request& request) const {
  return request.lease != 0 && !leases_.contains(request.lease) ? store_error::lease_not_found
                                                                : store_error::none;
}

store_error store::check_key_exists(const put_request& request) const {
  return (request.keeps_value || request.keeps_lease) && !keys_.find(request.key)
           ? store_error::key_not_found
           : store_error::none;
}

bool store::holds(const condition& compare) const {
  const auto records = keys_.records_in(interval_of(compare.key, compare.range_end));
  if (records.empty()) // As in etcd, a missing key has zeros in all fields, and no value.
    return compare.target != compare_target::value && holds_for(compare, {});
  return std::all_of(records.begin(), records.end(),
                     [&](const auto& entry) { return holds_for(compare, *entry); });
}

void store::choose_branches(const transaction& request, branches& chosen) const {
  const bool succeeds = std::all_of(request.conditions.begin(), request.conditions.end(),
                                    [this](const auto& compare) { return holds(compare); });
  chosen.push_back(succeeds);
  for (const auto& op : succeeds ? request.success : request.failure)
    if (op.kind == operation::kind::transaction)
      choose_branches(op.transaction, chosen);
}

store_error store::check_chosen(const transaction& request, const branches& chosen) const {
  auto next_branch = chosen.begin();
  const auto error = for_each_operation(request, next_branch, [this](const operation& op) {
    if (op.kind != operation::kind::put)
      return store_error::none;
    // etcd checks the key before the lease in a transaction, but after it in a plain put.
    const auto key_error = check_key_exists(op.put);
    return key_error == store_error::none ? check_lease(op.put) : key_error;
  });
  if (error != store_error::none)
    return error;
  next_branch = chosen.begin();
  return for_each_operation(request, next_branch, [this](const operation& op) {
    return op.kind == operation::kind::range ? keys_.check_revision(op.range.revision)
                                             : store_error::none;
  });
}

store_error store::reserve_answer(const range_query& request, uint64_t& bytes_left) const {
  if (bytes_left == UINT64_MAX)
    return store_error::none;
  const auto answer = keys_.range(request, bytes_left);
  bytes_left -= bytes_of(answer.records);
  return answer.error;
}

store_error store::reserve_answer(const put_request& request, uint64_t& bytes_left) const {
  return request.wants_previous ? reserve_answer(range_query{.key = request.key}, bytes_left)
                                : store_error::none;
}

store_error store::reserve_answer(const erase_request& request, uint64_t& bytes_left) const {
  return request.wants_previous ? reserve_answer(
           range_query{.key = request.key, .range_end = request.range_end}, bytes_left)
                                : store_error::none;
}

/// Estimates the answer's size from the current state, plus the records that the transaction puts
/// before each of its reads.
store_error store::reserve_answer(const transaction& request, const branches& chosen,
                                  uint64_t bytes_left) const {
  std::vector<const put_request*> puts;
  bool has_written = false;
  auto next_branch = chosen.begin();
  return for_each_operation(request, next_branch, [&](const operation& op) {
    if (op.kind != operation::kind::range) {
      has_written = true;
      if (op.kind == operation::kind::erase)
        return reserve_answer(op.erase, bytes_left);
      puts.push_back(&op.put);
      return reserve_answer(op.put, bytes_left);
    }
    const auto keys = interval_of(op.range.key, op.range.range_end);
    for (const auto* put : puts) {
      const auto bytes =
        keys.contains(put->key) ? put->key.size() + put->value.size() + record_overhead_bytes : 0;
      if (bytes > bytes_left)
        return store_error::answer_too_large;
      bytes_left -= bytes;
    }
    if (!has_written || op.range.revision > 0)
      return reserve_answer(op.range, bytes_left);
    // The writes may change which records a limit or a bound selects, so count the whole range.
    return reserve_answer(range_query{.key = op.range.key,
                                      .range_end = op.range.range_end,
                                      .keys_only = op.range.keys_only,
                                      .count_only = op.range.count_only},
                          bytes_left);
  });
}

put_answer store::apply_put(put_request request) {
  // Most puts need only the one search of the keys that `key_space::put` makes.
  if (const auto kept =
        request.keeps_value || request.keeps_lease ? keys_.find(request.key) : nullptr) {
    if (request.keeps_value)
      request.value = kept->value;
    if (request.keeps_lease)
      request.lease = kept->lease;
  }
  leases_.attach(request.lease, request.key);
  const auto old = keys_.put(std::move(request.key), std::move(request.value), request.lease);
  if (old && old->lease != request.lease)
    leases_.detach(old->lease, old->key);
  return {store_error::none, keys_.revision(), request.wants_previous ? old : nullptr};
}

erase_answer store::apply_erase(const erase_request& request) {
  auto deleted = keys_.erase(interval_of(request.key, request.range_end));
  for (const auto& entry : deleted)
    leases_.detach(entry->lease, entry->key);
  const auto count = static_cast<int64_t>(deleted.size());
  return {store_error::none, keys_.revision(), count,
          request.wants_previous ? std::move(deleted) : std::vector<record_ptr>{}};
}

transaction_answer store::apply_transaction(transaction request,
                                            branches::const_iterator& next_branch) {
  transaction_answer answer;
  answer.has_succeeded = *next_branch++;
  for (auto& op : answer.has_succeeded ? request.success : request.failure)
    answer.answers.push_back(apply_operation(std::move(op), next_branch));
  answer.revision = keys_.revision();
  return answer;
}

operation_answer store::apply_operation(operation op, branches::const_iterator& next_branch) {
  operation_answer answer;
  answer.kind = op.kind;
  switch (op.kind) {
    case operation::kind::range: answer.range = keys_.range(op.range); break;
    case operation::kind::put: answer.put = apply_put(std::move(op.put)); break;
    case operation::kind::erase: answer.erase = apply_erase(op.erase); break;
    case operation::kind::transaction:
      answer.transaction = apply_transaction(std::move(op.transaction), next_branch);
      break;
    case operation::kind::none: break; // `check` has already refused an empty operation.
  }
  return answer;
}

store_error store::grant(const command_time& now, int64_t id, int64_t ttl_s) {
  leases_.advance(now);
  return is_full() ? store_error::no_space : leases_.grant(id, ttl_s);
}

store_error store::revoke(const command_time& now, int64_t id) {
  leases_.advance(now);
  if (!leases_.contains(id))
    return store_error::lease_not_found;
  delete_lease(id);
  keys_.commit(now.ms);
  return store_error::none;
}

std::optional<int64_t> store::renew(const command_time& now, int64_t id) {
  leases_.advance(now);
  if (!leases_.renew(id))
    return std::nullopt;
  return leases_.find(id)->ttl_s;
}

bool store::expire_leases(const command_time& now) {
  leases_.advance(now);
  for (int expired = 0; expired < expired_leases_max; ++expired) {
    const auto id = leases_.next_expired();
    if (!id)
      return false;
    delete_lease(*id);
    keys_.commit(now.ms); // The keys of each lease are deleted in a revision of their own.
  }
  return true;
}

void store::delete_lease(int64_t id) {
  for (const auto& key : leases_.keys_of(id))
    keys_.erase(interval_of(key, {}));
  leases_.remove(id);
}

} // namespace kv
