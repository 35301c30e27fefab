#pragma once

#include "actors/message_state/call_formats.hpp"
#include "actors/outside/destination.hpp"
#include "base/result.hpp"

namespace caucus::outside {

// The pure rules for one attempt of an outside call.

/// Fails if the call has to end without this attempt. `now_ns` is the log's time of the claim.
result<void> check_attempt(const destination& to, const messaging::call_progress& call,
                           int64_t now_ns);

/// Fails if the request has a whole URL and the destination has one too, or if neither has.
result<http_request> make_request(const destination& to, messaging::stored_request stored,
                                  int64_t wall_s);

/// Decides whether the call is over. After a success, the report's body is still the answer's.
/// `now_ns` is the log's time.
messaging::attempt_report judge_attempt(const destination& to, const messaging::claimed_call& call,
                                        http_answer answer, int64_t now_ns);

} // namespace caucus::outside
