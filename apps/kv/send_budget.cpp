#include "apps/kv/send_budget.hpp"

#include <utility>
#include <vector>

namespace kv {

std::shared_ptr<send_budget::share> send_budget::open(std::function<void()> disconnect) {
  const std::lock_guard guard{mutex_};
  return std::make_shared<share>(shared_from_this(),
                                 idle_.insert(idle_.end(), {.disconnect = std::move(disconnect)}));
}

bool send_budget::has_room(uint64_t bytes, clock::time_point now) {
  std::vector<std::function<void()>> stalled;
  {
    const std::lock_guard guard{mutex_};
    if (bytes_ + bytes <= bytes_max_)
      return true;
    for (auto it = sending_.begin(); it != sending_.end() && now - it->since >= stall_time; ++it)
      if (it->disconnect)
        stalled.push_back(std::exchange(it->disconnect, nullptr));
  }
  for (const auto& disconnect : stalled)
    disconnect();
  return false;
}

send_budget::share::~share() {
  std::list<usage> removed; // Destroyed after unlocking, because the callback may own a connection.
  const std::lock_guard guard{budget_->mutex_};
  budget_->bytes_ -= entry_->bytes;
  removed.splice(removed.end(), is_sending_ ? budget_->sending_ : budget_->idle_, entry_);
}

bool send_budget::share::reserve(uint64_t bytes, clock::time_point now) {
  {
    const std::lock_guard guard{budget_->mutex_};
    const bool fits = budget_->bytes_ - entry_->bytes + bytes <= budget_->bytes_max_;
    set_locked(fits ? bytes : 0, false, now);
    if (fits)
      return true;
  }
  budget_->has_room(bytes, now);
  return false;
}

void send_budget::share::set_unsent(uint64_t bytes, clock::time_point now) {
  const std::lock_guard guard{budget_->mutex_};
  set_locked(bytes, bytes != 0, now);
}

void send_budget::share::set_locked(uint64_t bytes, bool is_sending, clock::time_point now) {
  budget_->bytes_ -= std::exchange(entry_->bytes, bytes);
  budget_->bytes_ += bytes;
  if (std::exchange(is_sending_, is_sending) == is_sending)
    return;
  entry_->since = now;
  auto& target = is_sending ? budget_->sending_ : budget_->idle_;
  target.splice(target.end(), is_sending ? budget_->idle_ : budget_->sending_, entry_);
}

} // namespace kv
