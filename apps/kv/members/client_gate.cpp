#include "apps/kv/members/client_gate.hpp"

#include <utility>

namespace kv {

namespace {

constexpr size_t waiting_requests_max = 1024;

} // namespace

void client_gate::pass(std::function<void()> proceed, error_callback refuse) {
  std::unique_lock guard{mutex_};
  const bool may_proceed = is_open_;
  if (!may_proceed && !close_error_ && waiting_.size() < waiting_requests_max)
    return waiting_.push_back({clock::now(), std::move(proceed), std::move(refuse)});
  const auto error = close_error_.value_or(catching_up);
  guard.unlock();
  if (may_proceed)
    proceed();
  else
    refuse(error);
}

void client_gate::refuse_waiting(clock::time_point before, const api_error& error) {
  const std::lock_guard guard{mutex_};
  for (; !waiting_.empty() && waiting_.front().since <= before; waiting_.pop_front())
    waiting_.front().refuse(error);
}

void client_gate::set_state(std::optional<api_error> close_error) {
  std::unique_lock guard{mutex_};
  is_open_ = !close_error;
  close_error_ = close_error;
  const auto pending = std::exchange(waiting_, {});
  guard.unlock();
  for (const auto& request : pending)
    if (close_error)
      request.refuse(*close_error);
    else
      request.proceed();
}

} // namespace kv
