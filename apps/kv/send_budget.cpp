#include "apps/kv/send_budget.hpp"

#include <utility>
#include <vector>

namespace kv {

std::shared_ptr<send_budget::share> send_budget::open(std::function<void()> disconnect) {
  const std::lock_guard guard{mutex_};
  return std::make_shared<share>(
    shared_from_this(), others_.insert(others_.end(), {.disconnect = std::move(disconnect)}));
}

bool send_budget::has_room(uint64_t bytes, clock::time_point now) {
  std::vector<std::function<void()>> stalled;
  {
    const std::lock_guard guard{mutex_};
    if (bytes_ + bytes <= bytes_max_)
      return true;
    for (auto x = sending_.begin(); x != sending_.end() && now - x->since >= stall_time; ++x)
      if (x->disconnect)
        stalled.push_back(std::exchange(x->disconnect, nullptr));
  }
  for (const auto& disconnect : stalled)
    disconnect();
  return false;
}

send_budget::share::~share() {
  std::list<holding> ended; // Destroyed without the lock: its callback may own a connection.
  const std::lock_guard guard{of_->mutex_};
  of_->bytes_ -= own_->bytes;
  ended.splice(ended.end(), is_sending_ ? of_->sending_ : of_->others_, own_);
}

bool send_budget::share::reserve(uint64_t bytes, clock::time_point now) {
  {
    const std::lock_guard guard{of_->mutex_};
    const bool fits = of_->bytes_ - own_->bytes + bytes <= of_->bytes_max_;
    set(fits ? bytes : 0, false, now);
    if (fits)
      return true;
  }
  of_->has_room(bytes, now);
  return false;
}

void send_budget::share::set_waiting(uint64_t bytes, clock::time_point now) {
  const std::lock_guard guard{of_->mutex_};
  set(bytes, bytes != 0, now);
}

void send_budget::share::set(uint64_t bytes, bool is_sending, clock::time_point now) {
  of_->bytes_ -= std::exchange(own_->bytes, bytes);
  of_->bytes_ += bytes;
  if (std::exchange(is_sending_, is_sending) == is_sending)
    return;
  own_->since = now;
  auto& to = is_sending ? of_->sending_ : of_->others_;
  to.splice(to.end(), is_sending ? of_->others_ : of_->sending_, own_);
}

} // namespace kv
