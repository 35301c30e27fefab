// The handlers of the store's actor for keys, leases and watches.

#include "apps/kv/access/key_access.hpp"
#include "apps/kv/store_actor.hpp"

namespace kv {

namespace {

/// The limits for one `changes_answer`: the number of revisions, and their approximate size.
constexpr size_t changes_max = 1000;
constexpr uint64_t changes_bytes_max = uint64_t{4} << 20;
/// The approximate size of one item in an answer's list of leases or keys, without the key itself.
constexpr uint64_t list_item_bytes = 40;

bool needs_space(const put_request& /*request*/) { return true; }
bool needs_space(const transaction& request) { return may_put(request); }
template <class Request>
bool needs_space(const Request& /*request*/) {
  return false;
}

} // namespace

template <class Request>
store_error store_state::admit(const credentials& caller, const Request& request) const {
  const auto error = key_access{access_, content_.leases(), caller}.check(request);
  const bool is_full_of_history = limits_.counts_history() && used_bytes() > limits_.bytes_max;
  if (error != store_error::none || (alarms_.empty() && !is_full_of_history))
    return error;
  if (has_alarm(alarm_type::corrupt))
    return store_error::corrupt;
  return needs_space(request) ? store_error::no_space : store_error::none;
}

range_answer store_state::operator()(const credentials& caller, within_atom, uint64_t bytes,
                                     const range_query& request) const {
  if (const auto error = admit(caller, request); error != store_error::none)
    return {.error = error};
  return content_.range(request, bytes);
}

put_answer store_state::operator()(caucus::effects& effects, const credentials& caller, within_atom,
                                   uint64_t bytes, put_request request) {
  if (const auto error = admit(caller, request); error != store_error::none)
    return {.error = error};
  auto answer = content_.put(time_of(effects), std::move(request), bytes);
  prune_history(effects, prune_cause::write);
  return answer;
}

erase_answer store_state::operator()(caucus::effects& effects, const credentials& caller,
                                     within_atom, uint64_t bytes, const erase_request& request) {
  if (const auto error = admit(caller, request); error != store_error::none)
    return {.error = error};
  auto answer = content_.erase(time_of(effects), request, bytes);
  prune_history(effects, prune_cause::write);
  return answer;
}

transaction_answer store_state::operator()(caucus::effects& effects, const credentials& caller,
                                           within_atom, uint64_t bytes, transaction request) {
  if (const auto error = admit(caller, request); error != store_error::none)
    return {.error = error};
  // Under version 3 of the rules, the node that received the transaction has applied its own limit.
  auto answer = content_.run(time_of(effects), std::move(request), bytes,
                             has_rules_3_ ? SIZE_MAX : operations_max);
  prune_history(effects, prune_cause::write);
  return answer;
}

lease_answer store_state::operator()(caucus::effects& effects, const credentials& caller,
                                     compact_atom, int64_t revision) {
  if (const auto error = access_.check_root(caller); error != store_error::none)
    return {.error = error};
  if (has_alarm(alarm_type::corrupt))
    return {.error = store_error::corrupt};
  const auto error = content_.compact(revision);
  prune_history(effects, prune_cause::compaction);
  return lease_status(0, error);
}

lease_answer store_state::operator()(caucus::effects& effects, const credentials& caller,
                                     grant_atom, int64_t id, int64_t ttl_s) {
  if (const auto error = admit(caller, lease_use{}); error != store_error::none)
    return {.error = error};
  if (has_alarm(alarm_type::no_space))
    return {.error = store_error::no_space};
  const auto now = time_of(effects);
  if (id == 0) {
    // Generated ids increase, as etcd's do. Including the time avoids the ids of other stores.
    do
      last_lease_ = std::max(last_lease_ + 1, now.ms << 20);
    while (content_.leases().contains(last_lease_));
    id = last_lease_;
  }
  const auto error = content_.grant(now, id, ttl_s);
  set_timer(effects, content_.leases().next_check_ms());
  return lease_status(id, error);
}

lease_answer store_state::operator()(const caucus::context& context, const credentials& caller,
                                     revoke_atom, int64_t id) {
  if (const auto error = admit(caller, lease_use{id}); error != store_error::none)
    return {.error = error};
  const auto error = content_.revoke(time_of(context), id);
  return lease_status(id, error);
}

/// No alarm stops a renewal, because the lease would expire.
lease_answer store_state::operator()(const caucus::context& context, const credentials& caller,
                                     renew_atom, int64_t id) {
  const auto error = key_access{access_, content_.leases(), caller}.check(lease_use{id});
  if (error != store_error::none)
    return {.error = error};
  content_.renew(time_of(context), id);
  return lease_status(id);
}

lease_answer store_state::operator()(const caucus::context& context, const credentials& caller,
                                     within_atom, uint64_t bytes, lease_atom, int64_t id) {
  const key_access access{access_, content_.leases(), caller};
  const auto error = bytes == 0 ? access.check() : access.check(lease_use{id, access_mode::read});
  if (error != store_error::none)
    return {.error = error};
  content_.advance(time_of(context));
  auto result = lease_status(id);
  if (bytes == 0)
    return result;
  result.keys = content_.leases().keys_of(id);
  uint64_t needed = 0;
  for (const auto& key : result.keys)
    needed += key.size() + list_item_bytes;
  return needed <= bytes ? result : lease_status(id, store_error::answer_too_large);
}

leases_answer store_state::operator()(const credentials& caller, within_atom, uint64_t bytes,
                                      leases_atom) const {
  if (const auto error = access_.identify(caller).error; error != store_error::none)
    return {.error = error};
  if (content_.leases().size() * list_item_bytes > bytes)
    return {.error = store_error::answer_too_large};
  return {content_.keys().revision(), content_.leases().ids()};
}

lease_answer store_state::lease_status(int64_t id, store_error error) const {
  lease_answer result{.error = error, .revision = content_.keys().revision(), .id = id};
  if (const auto lease = content_.leases().find(id)) {
    result.ttl_s = content_.leases().remaining_ms(*lease) / 1000;
    result.granted_s = lease->ttl_s;
  }
  return result;
}

changes_answer store_state::operator()(changes_atom, int64_t first_revision,
                                       uint64_t known_generation) const {
  const auto& keys = content_.keys();
  changes_answer result{.revision = keys.revision(),
                        .compacted = keys.compacted(),
                        .oldest = keys.compacted(),
                        .history_ms = limits_.history_ms};
  if (access_.rules.generation() > known_generation) {
    result.has_access = true;
    result.access = access_.rules;
  }
  uint64_t bytes = 0;
  for (const auto* part : {&keys.recently_pruned(), &keys.changes()}) {
    if (!part->empty())
      result.oldest = std::min(result.oldest, part->begin()->first);
    for (auto it = part->lower_bound(first_revision);
         it != part->end() && result.changes.size() < changes_max && bytes < changes_bytes_max;
         ++it) {
      result.changes.emplace_back(it->first, it->second.changes);
      for (const auto& key_change : it->second.changes)
        for (const auto& record : {key_change.before, key_change.after})
          bytes += record ? bytes_of(*record) : 0;
    }
  }
  return result;
}

} // namespace kv
