#pragma once

#include "actors/gateway/addressed_message.hpp"
#include "transport/http/exchange.hpp"

namespace caucus::gateway {

/// Answers with a stream of the query's results.
void subscribe_to_one(const http::exchange_ptr& exchange, const addressed_message& query,
                      actor_finder& finder);

/// Serves `subscriptions_path`: one stream with the results of all queries that the URL lists.
void subscribe_to_many(const http::exchange_ptr& exchange, actor_finder& finder);

} // namespace caucus::gateway
