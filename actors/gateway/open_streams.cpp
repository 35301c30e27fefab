#include "actors/gateway/open_streams.hpp"

#include "actors/gateway/event_stream.hpp"

namespace caucus::gateway {

namespace {

constexpr size_t node_subscriptions_max = 200'000;

void end_for_stop(event_stream& stream) {
  stream.end(failure_of(error{errc::stopping, "the node is stopping; ask another one"}));
}

} // namespace

bool open_streams::add(const std::shared_ptr<event_stream>& stream,
                       const http::exchange_ptr& exchange, size_t subscriptions) {
  std::unique_lock guard{mutex_};
  const auto is_full = [&] { return subscriptions_ + subscriptions > node_subscriptions_max; };
  if (all_.size() == all_.capacity() || is_full()) {
    forget_ended();
    all_.reserve(2 * all_.size());
  }
  if (is_full()) {
    guard.unlock();
    stream->end(failure_of(
      error{errc::proposal_dropped, "this node has too many subscriptions; ask another one"}));
    return false;
  }
  subscriptions_ += subscriptions;
  all_.push_back({stream, exchange, subscriptions});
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
  std::erase_if(all_, [this](const entry& x) {
    const auto exchange = x.exchange.lock();
    const bool has_ended = !exchange || exchange->is_over();
    subscriptions_ -= has_ended ? x.subscriptions : 0;
    return has_ended;
  });
}

} // namespace caucus::gateway
