#include "apps/kv/locks/local_watch.hpp"

#include <utility>

namespace kv {

size_t local_watch::write(const watch_reply& reply) {
  if (reply.is_canceled && reply.compacted != 0) {
    if (const auto client = end(); client.on_compacted)
      client.on_compacted();
  } else if (reply.is_canceled) {
    refuse(to_api_error(store_error::permission_denied)); // The hub's only other reason here.
  } else if (!reply.events.empty()) {
    std::unique_lock guard{mutex_};
    const auto on_events = client_.on_events;
    guard.unlock();
    if (on_events && !on_events(reply))
      stop();
  }
  return 0;
}

void local_watch::refuse(const api_error& error) {
  if (const auto client = end(); client.on_error)
    client.on_error(error);
}

void local_watch::on_progress(std::function<void()> callback) {
  std::unique_lock guard{mutex_};
  if (client_.on_events) {
    tell_hub_ = std::move(callback);
    return;
  }
  guard.unlock();
  callback();
}

bool local_watch::is_over() const {
  const std::lock_guard guard{mutex_};
  return !client_.on_events;
}

local_watch::callbacks local_watch::end() {
  std::unique_lock guard{mutex_};
  auto client = std::exchange(client_, {});
  const auto tell_hub = std::exchange(tell_hub_, {});
  guard.unlock();
  if (tell_hub)
    tell_hub();
  return client;
}

} // namespace kv
