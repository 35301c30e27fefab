#include "actors/outside/attempt_rules.hpp"

#include "base/rng.hpp"

namespace caucus::outside {

namespace {

using messaging::attempt_verdict;

constexpr int64_t second_ns = 1'000'000'000;

std::string replace_all(std::string_view text, std::string_view part,
                        std::string_view replacement) {
  std::string replaced;
  for (size_t at = 0; (at = text.find(part)) != text.npos; text.remove_prefix(at + part.size()))
    replaced.append(text.substr(0, at)).append(replacement);
  return replaced.append(text);
}

void add_signatures(http_request& request, const destination& to, const std::string& key,
                    int64_t wall_s) {
  // Dots separate the signed parts.
  const auto& id = request.headers["webhook-id"] = replace_all(key, ".", "%2E");
  const auto& time = request.headers["webhook-timestamp"] = std::to_string(wall_s);
  const auto content = id + "." + time + "." + request.body;
  auto& signatures = request.headers["webhook-signature"];
  for (const auto& one : to.signing_keys)
    signatures.append(signatures.empty() ? "" : " ").append(one.sign(content));
}

/// Services quote a key that they don't accept, and some repeat all headers.
std::string without_secrets(std::string body, const destination& to) {
  constexpr std::string_view mask = "[secret]";
  for (const auto& secret : to.secrets) // JSON may escape a slash.
    body = replace_all(replace_all(body, secret, mask), replace_all(secret, "/", "\\/"), mask);
  return body;
}

bool may_have_been_executed(const http_answer& answer) {
  const bool is_refusal = answer.status / 100 == 4 || answer.status == 307 || answer.status == 308;
  return answer.times_sent > (is_refusal ? 1U : 0U);
}

bool is_worth_retrying(const http_answer& answer, const destination& to, bool is_in_doubt) {
  switch (answer.status) {
    case 0: return !answer.is_permanent;
    case 401: return !to.url.empty(); // An operator can correct the secret.
    case 409: return is_in_doubt;     // The service may still be working on an earlier attempt.
    case 408:
    case 425:
    case 429: return true;
    default: return answer.status / 100 == 5;
  }
}

/// Doubles from half a second to 256 seconds, each plus up to as much again.
int64_t backoff_ns(const messaging::claimed_call& call, int64_t now_ns) {
  const auto least = uint64_t{second_ns / 2} << std::min(call.progress.attempts - 1, 9U);
  return static_cast<int64_t>(least + rng::mix(call.id + static_cast<uint64_t>(now_ns)) % least);
}

} // namespace

result<void> check_attempt(const destination& to, const messaging::call_progress& call,
                           int64_t now_ns) {
  if (to.is_disabled)
    return error{errc::cancelled, "the destination is disabled"};
  // The service may have forgotten the key. The last retry is due at the deadline, and begins a
  // little later.
  const auto retry_for_ns = static_cast<int64_t>(to.retry_for_ms) * 1'000'000;
  if (call.is_in_doubt
      && now_ns - call.first_attempt_ns > retry_for_ns + std::min(retry_for_ns, 60 * second_ns))
    return error{errc::timeout, "retry-for-ms has passed"};
  return {};
}

result<http_request> make_request(const destination& to, messaging::stored_request stored,
                                  int64_t wall_s) {
  if (stored.is_absolute != to.url.empty())
    return error{errc::invalid_argument, stored.is_absolute
                                           ? "this destination takes a path, and no whole URL"
                                           : "this destination needs caucus::url::absolute"};
  const bool has_two_slashes = to.url.ends_with('/') && stored.target.starts_with('/');
  http_request made{.method = std::move(stored.method),
                    .url = to.url + stored.target.substr(has_two_slashes ? 1 : 0),
                    .headers = to.headers,
                    .body = std::move(stored.body),
                    .timeout = std::chrono::milliseconds{to.timeout_ms},
                    .answer_bytes_max = to.answer_bytes_max,
                    .authorities_file = to.authorities_file,
                    .needs_public_address = stored.is_absolute};
  made.headers.merge(stored.headers);
  made.headers.emplace("idempotency-key", stored.key);
  if (stored.has_result)
    made.headers.emplace("accept", "application/json");
  if (!to.signing_keys.empty())
    add_signatures(made, to, stored.key, wall_s);
  return made;
}

messaging::attempt_report judge_attempt(const destination& to, const messaging::claimed_call& call,
                                        http_answer answer, int64_t now_ns) {
  messaging::attempt_report report{.destination = call.message.name,
                                   .id = call.id,
                                   .attempt = call.progress.attempts,
                                   .verdict = attempt_verdict::succeeded,
                                   .is_in_doubt = may_have_been_executed(answer),
                                   .status = answer.status,
                                   .body = without_secrets(std::exchange(answer.body, {}), to)};
  if (answer.is_too_large) // It may end in a part of a secret.
    for (const auto& secret : to.secrets)
      report.body.resize(report.body.size() - std::min(report.body.size(), 2 * secret.size()));
  if (answer.status / 100 == 2)
    return report;
  report.reason = answer.status == 0 ? answer.problem
                                     : "the answer has the status " + std::to_string(answer.status);
  const auto left_ns =
    call.progress.first_attempt_ns + static_cast<int64_t>(to.retry_for_ms) * 1'000'000 - now_ns;
  if (left_ns > 0 && answer.retry_after_s <= left_ns / second_ns
      && is_worth_retrying(answer, to, call.progress.is_in_doubt || report.is_in_doubt)) {
    report.verdict = attempt_verdict::retry;
    report.retry_in_ns = std::clamp(
      backoff_ns(call, now_ns), std::max<int64_t>(answer.retry_after_s, 0) * second_ns, left_ns);
    report.body.clear();
  } else {
    report.verdict = attempt_verdict::failed;
    report.body.resize(std::min(report.body.size(), messaging::failure_text_bytes_max));
  }
  return report;
}

} // namespace caucus::outside
