#include "actors/gateway/responses.hpp"

#include "actors/call/visitor.hpp"
#include "actors/call/written_error.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/modules/keys/idempotency_keys.hpp"
#include "actors/workers/thrown.hpp"

namespace caucus::gateway {

namespace {

std::string_view name_of(outcome_kind x) {
  switch (x) {
    case outcome_kind::committed: return "committed";
    case outcome_kind::not_executed: return "not_executed";
    case outcome_kind::unknown: break;
  }
  return "unknown";
}

unsigned status_before_sending(errc code) {
  switch (code) {
    case errc::invalid_argument:
    case errc::malformed: return 400;
    case errc::not_found: return 404;
    case errc::proposal_too_large: return 413;
    default: return 503;
  }
}

failure lost_result(std::string why) {
  return {500, "result_lost", "the handler has run, but " + std::move(why),
          outcome_kind::committed};
}

failure unreadable_result(const std::string& cause) {
  auto made = lost_result("this node can't read its result: " + cause);
  made.is_internal = true;
  return made;
}

} // namespace

std::string failure::to_json() const {
  return R"({"error":)" + json_codec::quoted(code) + R"(,"message":)" + json_codec::quoted(message)
         + R"(,"outcome":")" + std::string{name_of(outcome)} + '"' + more_fields + "}";
}

failure failure_of(const error& why) {
  return {status_before_sending(why.code), std::string{to_string(why.code)}, why.what};
}

failure failure_of(const outcome& x, bool is_command) {
  failure made{503, std::string{to_string(x.reason)},
               x.detail.empty() ? std::string{explain(x.reason)} : x.detail};
  made.is_internal = !x.detail.empty();
  if (is_command && x.kind == outcome_kind::unknown) {
    made.status = 504;
    made.outcome = outcome_kind::unknown;
  } else if (x.reason == errc::rejected_by_machine || x.reason == errc::reply_lost) {
    made.status = 409;
  } else if (x.reason == errc::proposal_too_large) {
    made.status = 413;
  }
  return made;
}

failure for_visitor(failure x) {
  if (x.is_internal)
    x.message = "the service couldn't handle this request";
  return x;
}

failure denied_by_rule() {
  return {403, "forbidden", "this user may not send this message to this actor"};
}

failure token_refused(std::string reason) {
  return {.status = 401,
          .code = "unauthenticated",
          .message = std::move(reason),
          .is_token_invalid = true};
}

json_result to_json_result(const exposed_message& message, std::string_view reply) {
  if (reply == denied_reply)
    return denied_by_rule();
  try { // The application's `inspect`.
    if (reply.at(0) != 0) {
      const auto written = read_written_error(reply.substr(1));
      const auto& reason = written.reason;
      return failure{
        reason.http_status(),
        "handler_error",
        reason.message,
        outcome_kind::committed,
        R"(,"code":)"
          + (reason.code.empty() ? std::to_string(written.code) : json_codec::quoted(reason.code)),
        written.refusal_bytes == 0};
    }
    json_codec::text_sink json;
    if (const auto failed = message.write_result(reply.substr(1), json))
      return unreadable_result(to_string(failed));
    return json.take();
  } catch (...) {
    return unreadable_result(describe_thrown());
  }
}

http::response to_response(const json_result& x) {
  const auto* failed = std::get_if<failure>(&x);
  http::response made{
    .status = failed != nullptr ? failed->status : 200,
    .body = (failed != nullptr ? failed->to_json() : std::get<0>(x)) + "\n",
    .headers = {{"X-Content-Type-Options", "nosniff"}, {"Cache-Control", "no-store"}}};
  if (made.status == 503 || made.status == 429)
    made.headers.emplace_back("Retry-After", "1");
  if (failed != nullptr && failed->status == 401)
    made.headers.emplace_back("WWW-Authenticate",
                              failed->is_token_invalid
                                ? R"(Bearer realm="caucus", error="invalid_token")"
                                : R"(Bearer realm="caucus")");
  return made;
}

http::response to_response(const exposed_message& message, const outcome& x, bool is_command,
                           bool has_key, bool is_visitor) {
  using messaging::key_verdict;
  const auto respond = [is_visitor](const json_result& result) {
    const auto* failed = std::get_if<failure>(&result);
    return failed != nullptr && is_visitor ? to_response(for_visitor(*failed))
                                           : to_response(result);
  };
  if (x.kind != outcome_kind::committed)
    return respond(failure_of(x, is_command));
  const auto reply = x.reply.view();
  if (!has_key || reply.empty() || reply == denied_reply)
    return respond(to_json_result(message, reply));
  const auto verdict = static_cast<key_verdict>(reply.front());
  if (verdict == key_verdict::other_request)
    return respond(failure{409, "idempotency_key_reused",
                           "this actor has executed another request with the same "
                           "Idempotency-Key; use a new key for each new request"});
  auto made = respond(verdict == key_verdict::result_lost
                        ? lost_result("its result was too large to be kept for a repetition")
                        : to_json_result(message, reply.substr(1)));
  if (verdict != key_verdict::executed)
    made.headers.emplace_back("Idempotent-Replayed", "true");
  return made;
}

http::response method_not_allowed(std::string_view allowed, std::string message) {
  auto made = to_response(failure{405, "method_not_allowed", std::move(message)});
  made.headers.emplace_back("Allow", allowed);
  return made;
}

} // namespace caucus::gateway
