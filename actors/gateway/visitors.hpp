#pragma once

#include "actors/gateway/addressed_message.hpp"
#include "caucus/end_user.hpp"
#include "transport/http/exchange.hpp"

namespace caucus::gateway {

/// `owner` is the subject whom `allow_owner` admits.
bool holds_without_state(const access_rule& rule, const end_user& user, std::string_view owner);
bool admits_caller(const access_rule& rule, const end_user& caller);

/// `what` is "message" or "index".
failure closed_to_caller(const std::string& what);
failure sign_in_needed();
failure token_expired();

/// Applies the message's rule to the request's sender, as far as that needs no state, and sets
/// `call.visitor_prefix`.
std::optional<failure> admit_sender(addressed_message& call, const http::exchange& request);
/// The idempotency key that the log gets. No other sender's key gives the same one as a user's.
std::string scoped_key(const http::exchange& request, std::string_view key);

} // namespace caucus::gateway
