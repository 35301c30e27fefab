#include "actors/gateway/event_stream.hpp"

namespace caucus::gateway {

namespace {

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

std::shared_ptr<event_stream> event_stream::open(http::exchange_ptr exchange,
                                                 std::shared_ptr<const handler_table> table,
                                                 const exposed_message& message) {
  auto stream = std::make_shared<event_stream>(std::move(exchange), std::move(table), message);
  begin_events(*stream->exchange_);
  stream->exchange_->on_progress([stream] { // The exchange lets go of this when it is over.
    if (stream->exchange_->is_over())
      stream->cancel();
    else if (stream->exchange_->waiting_bytes() == 0 && stream->is_sending_result_.exchange(false))
      stream->request_next();
  });
  return stream;
}

void event_stream::refuse(http::exchange& exchange, const failure& why) {
  if (why.status != 503)
    return exchange.answer(to_response(why));
  begin_events(exchange);
  exchange.write(failure_event(why));
  exchange.end();
}

void event_stream::on_result(const outcome& x) {
  const auto result = x.kind == outcome_kind::committed ? to_json_result(message_, x.reply.view())
                                                        : failure_of(x, false);
  const auto* failed = std::get_if<failure>(&result);
  if (failed != nullptr && failed->status == 503) // Another node may do better.
    return on_end({x.reason, failed->message});
  is_sending_result_ = true;
  exchange_->write(failed != nullptr ? failure_event(*failed)
                                     : "id: " + std::to_string(x.index)
                                         + "\ndata: " + std::get<std::string>(result) + "\n\n");
}

void event_stream::on_idle() {
  if (exchange_->waiting_bytes() == 0)
    exchange_->write(":\n\n");
}

void event_stream::on_end(const error& why) {
  exchange_->write(failure_event({503, std::string{to_string(why.code)}, why.what}));
  exchange_->end();
  cancel();
}

} // namespace caucus::gateway
