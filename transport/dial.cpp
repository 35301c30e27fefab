#include "transport/dial.hpp"

namespace caucus::transport {

namespace {

/// For people, who don't read a list of dozens.
constexpr size_t failures_bytes_max = 600;

} // namespace

void dial::start(std::chrono::milliseconds timeout, callback done) {
  done_ = std::move(done);
  timeout_ = timeout;
  for (const auto& place : places_) {
    error_code status;
    if (const auto address = asio::ip::make_address(place.host, status); !status) {
      waiting_.push_back({place, {address, place.port}});
      continue;
    }
    ++resolving_;
    resolver_.async_resolve(
      place.host, std::to_string(place.port),
      [self = shared_from_this(), place](const error_code& failed, const auto& found) {
        --self->resolving_;
        if (failed)
          self->note(place, "its name does not resolve: " + failed.message());
        else
          self->add(place, found);
        if (!self->is_pacing_ || self->running_.empty())
          self->go_on();
      });
  }
  if (!waiting_.empty())
    go_on();
}

void dial::add(const endpoint& place, const tcp::resolver::results_type& found) {
  size_t count = 0;
  for (const auto& x : found)
    if (++count <= addresses_max)
      waiting_.push_back({place, x.endpoint()});
}

/// Tries the next address, or gives up if there is none and nobody is awaited.
void dial::go_on() {
  if (!done_)
    return;
  if (waiting_.empty()) {
    if (running_.empty() && resolving_ == 0)
      finish(error{errc::unreachable, failures_});
    return;
  }
  auto next = std::move(waiting_.front());
  waiting_.pop_front();
  is_pacing_ = true;
  pace_.expires_after(patience);
  pace_.async_wait([self = shared_from_this()](const error_code& status) {
    if (status) // It was set anew, or the dial is over.
      return;
    self->is_pacing_ = false;
    self->go_on();
  });
  connect(std::move(next));
}

void dial::connect(candidate to) {
  const auto x = std::make_shared<attempt>(io_, std::move(to));
  running_.push_back(x);
  x->timer.expires_after(timeout_);
  x->timer.async_wait([x](const error_code& status) {
    if (status)
      return;
    x->is_late = true;
    error_code ignored;
    x->socket->close(ignored); // Ends the attempt.
  });
  x->socket->async_connect(x->to.address, [self = shared_from_this(), x](const error_code& status) {
    self->on_connected(x, status);
  });
}

void dial::on_connected(const std::shared_ptr<attempt>& x, const error_code& status) {
  x->timer.cancel();
  std::erase(running_, x);
  if (!done_)
    return;
  if (!status && !x->is_late) {
    finish(reached{x->socket, x->to.place});
    return;
  }
  refused_ += status == asio::error::connection_refused ? 1 : 0;
  auto why =
    x->is_late ? "no answer within " + std::to_string(timeout_.count()) + " ms" : status.message();
  const auto address = x->to.address.address().to_string();
  note(x->to.place, address == x->to.place.host ? why : why + " (" + address + ")");
  go_on();
}

void dial::note(const endpoint& place, const std::string& why) {
  ++failed_;
  if (failures_.size() < failures_bytes_max)
    failures_ += (failures_.empty() ? "" : "; ") + to_string(place) + ": " + why;
}

void dial::finish(result<reached> outcome) {
  const auto done = std::exchange(done_, {});
  if (outcome) // The others are given up, and this one is the caller's.
    std::erase_if(running_, [&](const auto& x) { return x->socket == outcome->socket; });
  cancel();
  if (done)
    done(std::move(outcome));
}

void dial::cancel() {
  done_ = {};
  waiting_.clear();
  pace_.cancel();
  resolver_.cancel();
  error_code ignored;
  for (const auto& x : running_) {
    x->timer.cancel();
    x->socket->close(ignored);
  }
}

} // namespace caucus::transport
