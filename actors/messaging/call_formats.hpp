#pragma once

#include "actors/messaging/formats.hpp"

#include <set>

namespace caucus::messaging {

// What logs and snapshots have of outside calls (docs/internals/typed-values.md).

/// An outside call is a message to this kind. The receiver's name is the destination, and the
/// arguments are a `stored_request`.
inline constexpr std::string_view outside_kind = "@http";

/// The name counts too, because a handler with atoms can `tell` any kind.
inline bool is_outside_call(const handlers::addressed_message& x) {
  return x.kind == outside_kind && x.content.name.starts_with(outside_kind);
}

using header_map = std::map<std::string, std::string>; ///< The names are in lower case.

/// Inspects `fields`, and then what feature level 15 has added to them. That takes no bytes if it
/// is missing, so the value must be the last in its bytes.
template <class F, class Addition, class... Fields>
caf::error inspect_with_addition(F& f, std::optional<Addition>& addition, Fields&... fields) {
  if (auto failed = f(fields...))
    return failed;
  if constexpr (F::is_loading)
    addition = f.at_end() ? std::nullopt : std::optional{Addition{}};
  return addition ? f(*addition) : caf::error{};
}

struct request_addition {
  std::string receiver{}; ///< Of a webhook. Empty: it is signed with the destination's own keys.
  bool is_text = false;   ///< The result's body is a `plain_text`.
  bool has_head = false;  ///< The result is an `outside_answer`.
  std::set<std::string> answer_headers{};
};

template <class F>
auto inspect(F& f, request_addition& x) {
  return f(x.receiver, x.is_text, x.has_head, x.answer_headers);
}

struct stored_request {
  std::string method{};
  std::string target{};
  bool is_absolute = false;
  std::string key{}; ///< Empty until the group has generated one.
  header_map headers{};
  std::string body{};
  bool has_result = false; ///< The continuation takes the answer's body.
  std::string mistake{};   ///< Why it can't be sent.
  std::optional<request_addition> addition{};
};

template <class F>
caf::error inspect(F& f, stored_request& x) {
  return inspect_with_addition(f, x.addition, x.method, x.target, x.is_absolute, x.key, x.headers,
                               x.body, x.has_result, x.mistake);
}

/// Whether it matters that the service has executed it (RFC 9110, section 9.2.1).
inline bool has_effect(const stored_request& x) { return x.method != "GET"; }

inline stored_request request_in(const handlers::addressed_message& x) {
  // The dead letter of a huge request has only its beginning.
  return try_decode<stored_request>(x.content.arguments)
    .value_or(stored_request{.mistake = "it is too large"});
}

struct call_progress {
  uint32_t attempts = 0; ///< Including the one that is under way.
  int64_t first_attempt_ns = 0;
  bool is_in_doubt = false; ///< The service may have executed an earlier attempt.
};

template <class F>
auto inspect(F& f, call_progress& x) {
  return f(x.attempts, x.first_attempt_ns, x.is_in_doubt);
}

/// How a request carries its key, and to whom. The initial values are those of release 0.3.0.
struct key_scheme {
  std::string header = "idempotency-key"; ///< Empty: it has none.
  uint64_t length_max = 255;
  uint64_t url_hash = 0; ///< 0: it isn't known.

  friend bool operator==(const key_scheme&, const key_scheme&) = default;
};

template <class F>
auto inspect(F& f, key_scheme& x) {
  return f(x.header, x.length_max, x.url_hash);
}

/// The first attempt of a call that the service may have executed.
struct call_doubt {
  uint32_t attempt = 0; ///< 0: it was in doubt before its attempts were recorded.
  std::string reason{};
  key_scheme scheme{};
};

template <class F>
auto inspect(F& f, call_doubt& x) {
  return f(x.attempt, x.reason, x.scheme);
}

/// The leader asks for due calls, in order to send them.
struct call_claim {
  std::string destination{};
  uint32_t count = 0;
  int64_t duration_ns = 0; ///< After this time, a call without a report can be claimed again.
  bool ignores_due_time = false;
};

template <class F>
auto inspect(F& f, call_claim& x) {
  return f(x.destination, x.count, x.duration_ns, x.ignores_due_time);
}

struct claimed_call {
  uint64_t id = 0;
  call_progress progress{};
  handlers::addressed_message message{};
};

template <class F>
auto inspect(F& f, claimed_call& x) {
  return f(x.id, x.progress, x.message);
}

enum class attempt_verdict : uint8_t { succeeded, retry, failed };

/// How one attempt has ended.
struct attempt_report {
  std::string destination{};
  uint64_t id = 0;
  uint32_t attempt = 0;
  attempt_verdict verdict = attempt_verdict::retry;
  bool is_in_doubt = false;
  uint16_t status = 0;
  int64_t retry_in_ns = 0;
  std::string reason{};
  /// After a success, the result as the log has it. Otherwise the answer's beginning.
  std::string body{};
};

template <class F>
auto inspect(F& f, attempt_report& x) {
  return f(x.destination, x.id, x.attempt, x.verdict, x.is_in_doubt, x.status, x.retry_in_ns,
           x.reason, x.body);
}

/// A command of the leader's `call_runner`. Its reply is `claimed_calls`.
struct call_step {
  /// Changes when the group is restored or recovered, and when it is released. 0: unchanged.
  uint64_t restoration = 0;
  std::vector<attempt_report> reports{};
  std::vector<call_claim> claims{};
  std::optional<std::map<std::string, key_scheme>> addition{}; ///< By the claims' destinations.
};

template <class F>
caf::error inspect(F& f, call_step& x) {
  return inspect_with_addition(f, x.addition, x.restoration, x.reports, x.claims);
}

struct claimed_calls {
  int64_t now_ns = 0; ///< By the log's time.
  std::vector<claimed_call> calls{};
  std::optional<std::map<uint64_t, call_doubt>> addition{}; ///< By the calls' ids.
};

template <class F>
caf::error inspect(F& f, claimed_calls& x) {
  return inspect_with_addition(f, x.addition, x.now_ns, x.calls);
}

/// A query: reports of successes whose bodies are still JSON, each with the name of its
/// continuation. The answer has the reports for the log.
using raw_reports = std::vector<std::pair<std::string, attempt_report>>;

/// The bytes of a `call_failure`.
inline std::string encode_failure(const attempt_report& x) {
  constexpr uint32_t type_version = 1;
  return encode(type_version, x.is_in_doubt, x.status, x.reason, x.body);
}

inline constexpr size_t failure_text_bytes_max = 1024;

/// The service has executed the request, but the actor can't get the result.
inline void reject_answer(attempt_report& report, std::string_view reason) {
  report.verdict = attempt_verdict::failed;
  report.is_in_doubt = true;
  report.reason = reason.substr(0, failure_text_bytes_max);
  report.body.resize(std::min(report.body.size(), failure_text_bytes_max));
}

} // namespace caucus::messaging
