#include "apps/kv/locks/waiting_call.hpp"

#include <algorithm>

namespace kv {

range_query queue_query(const std::string& name) {
  constexpr char after_slash = '/' + 1;
  return {.key = name + '/',
          .range_end = name + after_slash,
          .order = sort_order::ascend,
          .target = sort_target::created};
}

void waiting_call::read_keys() {
  ask<range_answer>(
    store_->linearizable,
    [self = shared_from_this()](const answer_origin& origin, const range_answer& queue) {
      self->on_queue(origin, queue);
    },
    failure_callback(), within_atom_v, uint64_t{UINT64_MAX}, next_query());
}

void waiting_call::begin_waiting() {
  // The call releases this callback when it is over, which breaks the cycle.
  call_->on_progress([self = shared_from_this()] {
    if (self->call_->is_over() && self->end())
      self->on_abandoned();
  });
  read_keys();
}

void waiting_call::watch(watch_create options,
                         std::function<bool(const watch_reply&, const watch_event&)> on_event) {
  const auto self = shared_from_this();
  const auto on_events = [self, on_event = std::move(on_event)](const watch_reply& reply) {
    const bool goes_on =
      std::all_of(reply.events.begin(), reply.events.end(),
                  [&](const watch_event& event) { return on_event(reply, event); });
    if (!goes_on)
      self->read_keys();
    return goes_on;
  };
  const auto sink = std::make_shared<local_watch>(
    local_watch::callbacks{on_events, [self] { self->read_keys(); }, failure_callback()});
  const std::lock_guard guard{mutex_};
  if (has_ended_)
    return;
  watch_ = sink;
  send_to_hub(sink, std::move(options));
}

void waiting_call::succeed(std::string response) {
  if (end())
    call_->answer(std::move(response));
}

api_backend::error_callback waiting_call::failure_callback() {
  return [self = shared_from_this()](const api_error& error) {
    if (!self->end())
      return;
    self->on_abandoned();
    self->call_->finish(error.code, error.text);
  };
}

bool waiting_call::end() {
  std::unique_lock guard{mutex_};
  const bool had_ended = std::exchange(has_ended_, true);
  const auto last_watch = std::exchange(watch_, nullptr);
  guard.unlock();
  if (last_watch)
    last_watch->stop();
  return !had_ended;
}

} // namespace kv
