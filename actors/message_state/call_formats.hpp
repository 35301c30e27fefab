#pragma once

#include "actors/message_state/formats.hpp"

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

struct stored_request {
  std::string method{};
  std::string target{};
  bool is_absolute = false;
  std::string key{}; ///< Empty until the group has generated one.
  header_map headers{};
  std::string body{};
  bool has_result = false; ///< The continuation takes the answer's body.
  std::string mistake{};   ///< Why it can't be sent.
};

template <class F>
auto inspect(F& f, stored_request& x) {
  return f(x.method, x.target, x.is_absolute, x.key, x.headers, x.body, x.has_result, x.mistake);
}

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
};

template <class F>
auto inspect(F& f, call_step& x) {
  return f(x.restoration, x.reports, x.claims);
}

struct claimed_calls {
  int64_t now_ns = 0; ///< By the log's time.
  std::vector<claimed_call> calls{};
};

template <class F>
auto inspect(F& f, claimed_calls& x) {
  return f(x.now_ns, x.calls);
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
