#include "apps/kv/locks/lock_request.hpp"

#include "base/hex.hpp"

namespace kv {

namespace {

/// The TTL of the lease that a caller without one gets, which is the same as in etcd.
constexpr int64_t default_lock_ttl_s = 60;
constexpr api_error session_expired{2, "mutex: session is expired"};

} // namespace

void lock_request::start(int64_t lease, std::string value) {
  if (lease != 0)
    return put_key(lease, std::move(value));
  ask<lease_answer>(
    store_->linearizable,
    [this, self = shared_from_this(), value](const answer_origin&, const lease_answer& granted) {
      put_key(granted.id, value);
    },
    failure_callback(), grant_atom_v, int64_t{0}, default_lock_ttl_s);
}

/// The key is put even if it exists. It keeps its place in the queue, but the new revision protects
/// it from the late `on_abandoned` of an earlier call, which would release a lock that is held.
void lock_request::put_key(int64_t lease, std::string value) {
  own_ = {.key = name_ + '/' + caucus::to_hex(lease), .lease = lease};
  transaction request;
  request.success.resize(2);
  auto& put = request.success.front();
  put.kind = operation::kind::put;
  put.put = {.key = own_.key, .value = std::move(value), .lease = lease, .wants_previous = true};
  // With this read, a caller who may not see the queue is refused before it has joined it.
  auto& read = request.success.back();
  read.kind = operation::kind::range;
  read.range = queue_query(name_);
  read.range.count_only = true;
  ask<transaction_answer>(
    store_->linearizable,
    [this, self = shared_from_this()](const answer_origin&, const transaction_answer& answer) {
      const auto& previous = answer.answers.front().put.previous;
      own_.created = previous ? previous->created : answer.revision;
      own_.modified = answer.revision;
      begin_waiting();
    },
    failure_callback(), std::move(request));
}

/// Reads the caller's key and the one before it.
range_query lock_request::next_query() const {
  auto query = queue_query(name_);
  query.order = sort_order::descend;
  query.created_max = own_.created;
  query.limit = 2;
  query.keys_only = true;
  return query;
}

void lock_request::on_queue(const answer_origin& origin, const range_answer& queue) {
  if (queue.records.empty() || queue.records.front()->created != own_.created)
    return failure_callback()(session_expired);
  if (queue.records.size() == 1)
    return succeed(encode_(origin, queue.revision, own_));
  watch({.keys = interval_of(queue.records.back()->key, {}),
         .start_revision = queue.revision + 1,
         .wants_puts = false},
        [](const watch_reply&, const watch_event&) { return false; });
}

void lock_request::on_abandoned() {
  if (own_.modified == 0)
    return; // If the put took effect after all, the key ends with its lease.
  operation erase;
  erase.kind = operation::kind::erase;
  erase.erase = {.key = own_.key};
  const condition is_unchanged{
    .key = own_.key, .target = compare_target::modified, .number = own_.modified};
  ask<transaction_answer>(
    store_->linearizable, [](const answer_origin&, const transaction_answer&) {},
    [](const api_error&) {}, transaction{{is_unchanged}, {std::move(erase)}, {}});
}

} // namespace kv
