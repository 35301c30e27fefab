#include "apps/kv/store/store.hpp"

#include "apps/kv/store/request_check.hpp"

#include <algorithm>

namespace kv {

namespace {

/// Leases that a command ends at most.
constexpr int ended_max = 64;

template <class T>
bool compares(const T& a, comparison how, const T& b) {
  switch (how) {
    case comparison::equal: return a == b;
    case comparison::greater: return a > b;
    case comparison::less: return a < b;
    case comparison::not_equal: return a != b;
  }
  return false;
}

bool holds_for(const condition& x, const record& of) {
  switch (x.target) {
    case compare_target::version: return compares(of.version, x.result, x.number);
    case compare_target::created: return compares(of.created, x.result, x.number);
    case compare_target::modified: return compares(of.modified, x.result, x.number);
    case compare_target::lease: return compares(of.lease, x.result, x.number);
    case compare_target::value: return compares(of.value, x.result, x.value);
  }
  return false;
}

bool may_put(const transaction& x) {
  const auto puts = [](const operation& one) {
    return one.kind == operation::kind::put
           || (one.kind == operation::kind::transaction && may_put(one.transaction));
  };
  return std::any_of(x.success.begin(), x.success.end(), puts)
         || std::any_of(x.failure.begin(), x.failure.end(), puts);
}

/// Calls `use` with each operation that will run, but transactions, until one is refused.
template <class Iterator, class Use>
fault visit(const transaction& x, Iterator& succeeds, const Use& use) {
  for (const auto& one : *succeeds++ ? x.success : x.failure) {
    const auto refused =
      one.kind == operation::kind::transaction ? visit(one.transaction, succeeds, use) : use(one);
    if (refused != fault::none)
      return refused;
  }
  return fault::none;
}

} // namespace

store::store(stored_store from)
  : leases_{std::move(from.leases), from.clock}, bytes_max_{from.bytes_max} {
  for (const auto& x : from.keys.records)
    leases_.attach(x->lease, x->key);
  keys_ = key_space{std::move(from.keys)};
}

stored_store store::parts() const {
  return {keys_.parts(), leases_.parts(), bytes_max_, leases_.clock()};
}

range_answer store::range(const range_query& query, uint64_t answer_max) const {
  if (const auto wrong = check(query); wrong != fault::none)
    return {.refused = wrong};
  return keys_.range(query, answer_max);
}

put_answer store::put(const moment& now, put_request x, uint64_t answer_max) {
  leases_.advance(now);
  for (const auto refused : {check(x), is_full() ? fault::no_space : fault::none, check_lease(x),
                             check_old(x), fit(x, answer_max)})
    if (refused != fault::none)
      return {.refused = refused};
  auto answer = do_put(std::move(x));
  keys_.commit(now.ms);
  return answer;
}

erase_answer store::erase(const moment& now, const erase_request& x, uint64_t answer_max) {
  leases_.advance(now);
  for (const auto refused : {check(x), fit(x, answer_max)})
    if (refused != fault::none)
      return {.refused = refused};
  auto answer = do_erase(x);
  keys_.commit(now.ms);
  return answer;
}

transaction_answer store::run(const moment& now, transaction x, uint64_t answer_max) {
  leases_.advance(now);
  branches chosen;
  auto wrong = check(x);
  if (wrong == fault::none && is_full() && may_put(x))
    wrong = fault::no_space;
  if (wrong == fault::none) {
    choose(x, chosen);
    wrong = check_chosen(x, chosen);
  }
  if (wrong == fault::none && answer_max != UINT64_MAX)
    wrong = fit(x, chosen, answer_max);
  if (wrong != fault::none) {
    transaction_answer refused;
    refused.refused = wrong;
    return refused;
  }
  auto next = chosen.cbegin();
  auto answer = do_all(std::move(x), next);
  keys_.commit(now.ms);
  return answer;
}

fault store::check_lease(const put_request& x) const {
  return x.lease != 0 && !leases_.contains(x.lease) ? fault::lease_unknown : fault::none;
}

fault store::check_old(const put_request& x) const {
  return (x.keeps_value || x.keeps_lease) && !keys_.find(x.key) ? fault::key_unknown : fault::none;
}

bool store::holds(const condition& x) const {
  const auto records = keys_.all_in(interval_of(x.key, x.range_end));
  if (records.empty()) // Like a key with zeros everywhere, but without a value.
    return x.target != compare_target::value && holds_for(x, {});
  return std::all_of(records.begin(), records.end(),
                     [&](const auto& one) { return holds_for(x, *one); });
}

void store::choose(const transaction& x, branches& chosen) const {
  const bool succeeds = std::all_of(x.conditions.begin(), x.conditions.end(),
                                    [this](const auto& one) { return holds(one); });
  chosen.push_back(succeeds);
  for (const auto& one : succeeds ? x.success : x.failure)
    if (one.kind == operation::kind::transaction)
      choose(one.transaction, chosen);
}

fault store::check_chosen(const transaction& x, const branches& chosen) const {
  auto succeeds = chosen.begin();
  const auto refused = visit(x, succeeds, [this](const operation& one) {
    if (one.kind != operation::kind::put)
      return fault::none;
    const auto wrong = check_old(one.put); // In etcd this comes first here, and last in a put.
    return wrong == fault::none ? check_lease(one.put) : wrong;
  });
  if (refused != fault::none)
    return refused;
  succeeds = chosen.begin();
  return visit(x, succeeds, [this](const operation& one) {
    return one.kind == operation::kind::range ? keys_.check_revision(one.range.revision)
                                              : fault::none;
  });
}

fault store::fit(const range_query& x, uint64_t& room) const {
  if (room == UINT64_MAX)
    return fault::none;
  const auto answer = keys_.range(x, room);
  room -= bytes_of(answer.records);
  return answer.refused;
}

fault store::fit(const put_request& x, uint64_t& room) const {
  return x.wants_previous ? fit(range_query{.key = x.key}, room) : fault::none;
}

fault store::fit(const erase_request& x, uint64_t& room) const {
  return x.wants_previous ? fit(range_query{.key = x.key, .range_end = x.range_end}, room)
                          : fault::none;
}

/// By the store as it is now, and by what the transaction puts before it reads.
fault store::fit(const transaction& x, const branches& chosen, uint64_t room) const {
  std::vector<const put_request*> puts;
  bool has_written = false;
  auto succeeds = chosen.begin();
  return visit(x, succeeds, [&](const operation& one) {
    if (one.kind != operation::kind::range) {
      has_written = true;
      if (one.kind == operation::kind::erase)
        return fit(one.erase, room);
      puts.push_back(&one.put);
      return fit(one.put, room);
    }
    const auto keys = interval_of(one.range.key, one.range.range_end);
    for (const auto* put : puts) {
      const auto bytes =
        keys.contains(put->key) ? put->key.size() + put->value.size() + record_overhead_bytes : 0;
      if (bytes > room)
        return fault::answer_too_large;
      room -= bytes;
    }
    if (!has_written || one.range.revision > 0)
      return fit(one.range, room);
    // The writes may change which records a limit or a bound selects.
    return fit(range_query{.key = one.range.key,
                           .range_end = one.range.range_end,
                           .keys_only = one.range.keys_only,
                           .count_only = one.range.count_only},
               room);
  });
}

put_answer store::do_put(put_request x) {
  const auto old = keys_.find(x.key);
  if (old) {
    if (x.keeps_value)
      x.value = old->value;
    if (x.keeps_lease)
      x.lease = old->lease;
    leases_.detach(old->lease, x.key);
  }
  leases_.attach(x.lease, x.key);
  keys_.put(std::move(x.key), std::move(x.value), x.lease);
  return {fault::none, keys_.revision(), x.wants_previous ? old : nullptr};
}

erase_answer store::do_erase(const erase_request& x) {
  auto gone = keys_.erase(interval_of(x.key, x.range_end));
  for (const auto& one : gone)
    leases_.detach(one->lease, one->key);
  const auto count = static_cast<int64_t>(gone.size());
  return {fault::none, keys_.revision(), count,
          x.wants_previous ? std::move(gone) : std::vector<record_ptr>{}};
}

transaction_answer store::do_all(transaction x, branches::const_iterator& succeeds) {
  transaction_answer answer;
  answer.has_succeeded = *succeeds++;
  for (auto& one : answer.has_succeeded ? x.success : x.failure)
    answer.answers.push_back(do_one(std::move(one), succeeds));
  answer.revision = keys_.revision();
  return answer;
}

operation_answer store::do_one(operation x, branches::const_iterator& succeeds) {
  operation_answer answer;
  answer.kind = x.kind;
  switch (x.kind) {
    case operation::kind::range: answer.range = keys_.range(x.range); break;
    case operation::kind::put: answer.put = do_put(std::move(x.put)); break;
    case operation::kind::erase: answer.erase = do_erase(x.erase); break;
    case operation::kind::transaction:
      answer.transaction = do_all(std::move(x.transaction), succeeds);
      break;
    case operation::kind::none: break; // `check` has refused it.
  }
  return answer;
}

fault store::grant(const moment& now, int64_t id, int64_t ttl_s) {
  leases_.advance(now);
  return is_full() ? fault::no_space : leases_.grant(id, ttl_s);
}

fault store::revoke(const moment& now, int64_t id) {
  leases_.advance(now);
  if (!leases_.contains(id))
    return fault::lease_unknown;
  end_lease(id);
  keys_.commit(now.ms);
  return fault::none;
}

std::optional<int64_t> store::renew(const moment& now, int64_t id) {
  leases_.advance(now);
  if (!leases_.renew(id))
    return std::nullopt;
  return leases_.find(id)->ttl_s;
}

bool store::end_leases(const moment& now) {
  leases_.advance(now);
  for (int ended = 0; ended < ended_max; ++ended) {
    const auto id = leases_.next_expired();
    if (!id)
      return false;
    end_lease(*id);
    keys_.commit(now.ms); // Each lease's keys go at a revision of their own.
  }
  return true;
}

void store::end_lease(int64_t id) {
  for (const auto& key : leases_.keys_of(id))
    keys_.erase(interval_of(key, {}));
  leases_.remove(id);
}

} // namespace kv
