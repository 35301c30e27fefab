#include "actors/gateway/open_streams.hpp"

namespace caucus::gateway {

namespace {

void end_for_stop(subscriber& stream) {
  stream.on_end({errc::stopping, "the node is stopping; ask another one"});
}

} // namespace

bool open_streams::add(const std::shared_ptr<event_stream>& stream,
                       const http::exchange_ptr& exchange) {
  std::unique_lock guard{mutex_};
  if (all_.size() == all_.capacity()) {
    forget_ended();
    all_.reserve(2 * all_.size());
  }
  all_.push_back({stream, exchange});
  if (!is_stopping_)
    return true;
  guard.unlock();
  end_for_stop(*stream);
  return false;
}

void open_streams::end_all() {
  std::unique_lock guard{mutex_};
  is_stopping_ = true;
  const auto open = all_;
  guard.unlock();
  for (const auto& x : open)
    if (const auto stream = x.stream.lock())
      end_for_stop(*stream);
}

bool open_streams::have_ended() {
  const std::lock_guard guard{mutex_};
  forget_ended();
  return all_.empty();
}

void open_streams::forget_ended() {
  std::erase_if(all_, [](const entry& x) {
    const auto exchange = x.exchange.lock();
    return !exchange || exchange->is_over();
  });
}

} // namespace caucus::gateway
