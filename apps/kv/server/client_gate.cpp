#include "apps/kv/server/client_gate.hpp"

#include <utility>

namespace kv {

namespace {

constexpr size_t waiting_requests_max = 1024;

} // namespace

void client_gate::pass(std::function<void()> proceed, on_refusal refuse) {
  std::unique_lock guard{mutex_};
  const bool may_proceed = is_open_;
  if (!may_proceed && !why_closed_ && waiting_.size() < waiting_requests_max)
    return waiting_.push_back({clock::now(), std::move(proceed), std::move(refuse)});
  const auto why = why_closed_.value_or(catching_up);
  guard.unlock();
  if (may_proceed)
    proceed();
  else
    refuse(why);
}

void client_gate::refuse_waiting(clock::time_point before, const refusal& why) {
  const std::lock_guard guard{mutex_};
  for (; !waiting_.empty() && waiting_.front().since <= before; waiting_.pop_front())
    waiting_.front().refuse(why);
}

void client_gate::settle(std::optional<refusal> why_closed) {
  std::unique_lock guard{mutex_};
  is_open_ = !why_closed;
  why_closed_ = why_closed;
  const auto due = std::exchange(waiting_, {});
  guard.unlock();
  for (const auto& request : due)
    if (why_closed)
      request.refuse(*why_closed);
    else
      request.proceed();
}

} // namespace kv
