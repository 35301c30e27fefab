#include "apps/kv/etcd/bounded_request.hpp"

#include <algorithm>

namespace kv {

namespace {

constexpr uint64_t limit_growth = 8;
/// Long enough for stalled clients to be disconnected, which frees their part of the budget.
constexpr auto room_timeout = 2 * send_budget::stall_time;

} // namespace

bool bounded_request::accept(store_error error) {
  if (error == store_error::answer_too_large && bytes_ < limits_.bytes_max) {
    bytes_ = std::min(limit_growth * bytes_, limits_.bytes_max);
    if (!share_)
      share_ = limits_.budget->open(client_.disconnect);
    await_room({});
    return false;
  }
  if (error != store_error::none) {
    refuse(to_api_error(error));
    return false;
  }
  if (share_) {
    share_->set_unsent(bytes_, send_budget::clock::now());
    client_.keep_until_sent(std::move(share_));
  }
  return true;
}

void bounded_request::await_room(std::chrono::milliseconds waited) {
  using namespace std::chrono_literals;
  if (share_->reserve(bytes_, send_budget::clock::now()))
    return attempt_(shared_from_this(), bytes_, false);
  if (waited >= room_timeout)
    return refuse(too_many_requests);
  const auto delay = std::clamp(waited / 4, 5ms, 250ms);
  store_->local.after(
    delay, [self = shared_from_this(), waited = waited + delay] { self->await_room(waited); });
}

} // namespace kv
