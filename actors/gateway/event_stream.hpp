#pragma once

#include "actors/gateway/responses.hpp"
#include "actors/replicated/subscriptions/subscriber.hpp"

namespace caucus::gateway {

/// A subscription over HTTP, as server-sent events. It asks for the next result only when the
/// socket has taken the last one, so a client that doesn't read costs one result.
class event_stream final : public subscriber {
public:
  /// Sends the response's head. The stream ends when the client goes. `table` owns `message`.
  static std::shared_ptr<event_stream> open(http::exchange_ptr exchange,
                                            std::shared_ptr<const handler_table> table,
                                            const exposed_message& message);
  /// Answers a subscription that can't begin. If it may later, the answer is a stream that ends at
  /// once, because a browser doesn't reconnect after any other status than 200.
  static void refuse(http::exchange& exchange, const failure& why);

  event_stream(http::exchange_ptr exchange, std::shared_ptr<const handler_table> table,
               const exposed_message& message)
    : exchange_{std::move(exchange)}, table_{std::move(table)}, message_{message} {}

  void on_result(const outcome& x) override;
  void on_idle() override;
  void on_end(const error& why) override;

private:
  const http::exchange_ptr exchange_;
  const std::shared_ptr<const handler_table> table_;
  const exposed_message& message_;
  std::atomic<bool> is_sending_result_{false};
};

} // namespace caucus::gateway
