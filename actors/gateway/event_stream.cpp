#include "actors/gateway/event_stream.hpp"
#include "actors/call/visitor.hpp"
#include "actors/gateway/visitors.hpp"
#include "actors/users/session.hpp"

namespace caucus::gateway {

namespace {

/// Many subscriptions can have this much waiting for a slow client.
constexpr size_t unsent_events_bytes_max = size_t{64} << 20;
/// Each idle subscription asks for a heartbeat, but the stream needs only one.
constexpr std::chrono::seconds heartbeat_gap_min{2};

void begin_events(http::exchange& exchange) {
  exchange.begin({.type = "text/event-stream",
                  .headers = {{"X-Content-Type-Options", "nosniff"},
                              {"Cache-Control", "no-store"},
                              {"X-Accel-Buffering", "no"}}}); // For nginx.
  exchange.write("retry: 1000\n\n");
}

/// Not `error`, which is a browser's event for a lost connection.
std::string failure_event(const failure& why) {
  return "event: failure\ndata: " + why.to_json() + "\n\n";
}

} // namespace

class event_stream::query_subscriber final : public subscriber {
public:
  query_subscriber(std::shared_ptr<event_stream> stream, size_t index,
                   const addressed_message& query)
    : stream_{std::move(stream)}, index_{index}, message_{query.actor.table, query.message} {}

  void on_result(const outcome& x) override {
    if (users::has_expired(*stream_->exchange_))
      return stream_->end(token_expired());
    if (x.reply.view() == denied_reply) {
      cancel();
      return stream_->form_ == form::single ? stream_->end(denied_by_rule())
                                            : stream_->fail(index_, denied_by_rule());
    }
    auto result = x.kind == outcome_kind::committed ? to_json_result(*message_, x.reply.view())
                                                    : failure_of(x, false);
    stream_->resume_when_sent(shared_from_this());
    if (auto* failed = std::get_if<failure>(&result))
      stream_->fail(index_, std::move(*failed));
    else
      stream_->send_result(index_, std::get<std::string>(result), x.index);
  }
  void on_idle() override { stream_->send_heartbeat(); }
  void on_end(const error& why) override {
    stream_->fail(index_, {503, std::string{to_string(why.code)}, why.what});
  }

private:
  const std::shared_ptr<event_stream> stream_; ///< `cancel_all` breaks the cycle.
  const size_t index_;
  const std::shared_ptr<const exposed_message> message_;
};

void event_stream::open() {
  std::call_once(opened_, [this] {
    begin_events(*exchange_);
    // The exchange lets go of this function when it is over.
    exchange_->on_progress([self = shared_from_this()] { self->on_progress(); });
  });
}

void event_stream::refuse(http::exchange& exchange, const failure& why) {
  if (why.status != 503)
    return exchange.answer(to_response(why));
  begin_events(exchange);
  exchange.write(failure_event(why));
  exchange.end();
}

void event_stream::subscribe(size_t index, const addressed_message& query,
                             const actor_target& target) {
  const auto added = std::make_shared<query_subscriber>(shared_from_this(), index, query);
  std::unique_lock guard{mutex_};
  if (has_ended_)
    return;
  all_.push_back(added);
  guard.unlock();
  target.group().subscribe(added, query.request_for(target), target.name_hash);
}

void event_stream::fail(size_t index, failure why) {
  if (users::visitor_of(*exchange_) != nullptr)
    why = for_visitor(std::move(why));
  if (form_ == form::indexed)
    why.more_fields += R"(,"index":)" + std::to_string(index);
  if (why.status == 503)
    end(why);
  else
    exchange_->write(failure_event(why));
}

void event_stream::end(const failure& why) {
  open(); // A stop may end the stream before `open_streams::add` has opened it.
  exchange_->write(failure_event(why));
  exchange_->end();
  cancel_all();
}

void event_stream::send_result(size_t index, const std::string& json, uint64_t position) {
  if (form_ == form::single)
    exchange_->write("id: " + std::to_string(position) + "\ndata: " + json + "\n\n");
  else if (exchange_->waiting_bytes() > unsent_events_bytes_max)
    end({503, std::string{to_string(errc::proposal_dropped)},
         "more than 64 MiB of results wait for this stream: follow fewer queries"});
  else
    exchange_->write(R"(data: {"index":)" + std::to_string(index) + R"(,"result":)" + json
                     + "}\n\n");
}

void event_stream::resume_when_sent(std::shared_ptr<subscriber> paused) {
  const std::lock_guard guard{mutex_};
  if (!has_ended_)
    paused_.push_back(std::move(paused));
}

/// Browsers hide comments from a page. The single form keeps them, because its clients may take any
/// line of data for a result.
void event_stream::send_heartbeat() {
  if (exchange_->waiting_bytes() != 0)
    return;
  if (form_ == form::single) {
    exchange_->write(":\n\n");
    return;
  }
  const auto now = std::chrono::steady_clock::now();
  std::unique_lock guard{mutex_};
  if (now < next_heartbeat_)
    return;
  next_heartbeat_ = now + heartbeat_gap_min;
  guard.unlock();
  exchange_->write("event: heartbeat\ndata: {}\n\n");
}

void event_stream::on_progress() {
  if (exchange_->is_over())
    return cancel_all();
  if (exchange_->waiting_bytes() != 0)
    return;
  std::unique_lock guard{mutex_};
  const auto resumed = std::exchange(paused_, {});
  guard.unlock();
  for (const auto& one : resumed)
    one->request_next();
}

void event_stream::cancel_all() {
  std::unique_lock guard{mutex_};
  has_ended_ = true;
  paused_.clear();
  const auto cancelled = std::exchange(all_, {});
  guard.unlock();
  for (const auto& one : cancelled)
    one->cancel();
}

} // namespace caucus::gateway
