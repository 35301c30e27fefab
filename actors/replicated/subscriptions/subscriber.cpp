#include "actors/replicated/subscriptions/subscriber.hpp"

#include <caf/send.hpp>

namespace caucus {

void subscriber::connect(const subscription_hub_actor& hub, caf::strong_actor_ptr handle,
                         subscription_added what) {
  const std::lock_guard guard{mutex_};
  if (is_cancelled_)
    return;
  hub_ = hub;
  handle_ = std::move(handle);
  id_ = what.id;
  caf::anon_send(hub_, std::move(what));
}

void subscriber::request_next() {
  const std::lock_guard guard{mutex_};
  if (hub_)
    caf::anon_send(hub_, subscription_ready{id_});
}

void subscriber::cancel() {
  std::unique_lock guard{mutex_};
  is_cancelled_ = true;
  const auto hub = std::exchange(hub_, nullptr);
  const auto handle = std::exchange(handle_, nullptr);
  guard.unlock();
  if (hub)
    caf::anon_send(hub, subscription_removed{id_});
}

} // namespace caucus
