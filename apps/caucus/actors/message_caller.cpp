#include "apps/caucus/actors/message_caller.hpp"

#include "apps/caucus/command.hpp"
#include "base/printable.hpp"

#include <algorithm>
#include <iostream>

namespace caucus_tool {

using caucus::endpoint;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::milliseconds pause_between_attempts{200};
/// A node writes to each stream at least every 25 seconds.
constexpr std::chrono::seconds stream_idle_timeout{30};

/// How long a node should wait for a workflow's result. Its answer can come a second later.
std::string preferred_wait(steady_clock::time_point deadline) {
  return "wait="
         + std::to_string(
           std::max<int64_t>((deadline - steady_clock::now()) / std::chrono::seconds{1} - 2, 0));
}

} // namespace

std::string message_caller::call(outgoing_request request, idempotency retry) {
  using enum attempt::outcome_kind;
  const auto deadline = steady_clock::now() + timeout_;
  bool is_unfinished = false;
  bool may_be_executed = false;
  while (const auto node = next_node(deadline)) {
    request.headers.clear();
    auto attempt_deadline = deadline;
    if (!retry.key.empty()) {
      request.headers.emplace_back("Idempotency-Key", retry.key);
      // Use only a third of the timeout, which leaves time to try other nodes.
      attempt_deadline = std::min(deadline, steady_clock::now() + timeout_ / 3);
    }
    request.headers.emplace_back("Prefer", preferred_wait(attempt_deadline));
    auto last_attempt = send(*node, request, attempt_deadline);
    is_unfinished = is_unfinished || last_attempt.code == "workflow_unfinished";
    if (last_attempt.outcome == accepted) {
      auto body = last_attempt.connection->read_all(attempt_deadline);
      if (body && json::accept(*body))
        return *std::move(body);
      last_attempt = {unknown,
                      body ? "its answer isn't JSON; is this a node's port?" : body.reason().what};
    }
    if (last_attempt.outcome == failed)
      throw failure{handler_failed_status, last_attempt.text};
    const bool rejects_key = last_attempt.code == "idempotency_unsupported";
    if (rejects_key && retry.is_optional && !may_be_executed && !retry.key.empty()) {
      retry.key.clear();
      rotation_.repeat();
      continue;
    }
    if (last_attempt.outcome == refused && !may_be_executed)
      throw failure{1, last_attempt.text};
    rotation_.record_problem(last_attempt.text);
    may_be_executed = may_be_executed || last_attempt.outcome == unknown;
    if (last_attempt.outcome == refused || (may_be_executed && retry.key.empty()))
      break;
  }
  if (is_unfinished)
    throw failure{3, "the workflow hadn't finished at the last answer; repeat the command, or see "
                     "caucus workflow"};
  if (!may_be_executed)
    throw failure{1, describe_problems()};
  // The user's own key isn't quoted, because an error loses whatever looks like a secret.
  const std::string advice =
    retry.key.empty()   ? "It had no idempotency key, so look at the actor before you repeat it."
    : retry.is_optional ? "To repeat it safely, add --idempotency-key " + retry.key
                        : "To repeat it safely, keep the same --idempotency-key.";
  throw failure{3, describe_problems() + "\nThe message may have been executed. " + advice};
}

std::string message_caller::fetch(const outgoing_request& request, int timeout_status) {
  using enum attempt::outcome_kind;
  constexpr size_t body_bytes_max = size_t{1} << 30;
  client_.discover_nodes(); // Do this now, while the configured node still runs.
  bool may_be_executed = false;
  auto notice_time = steady_clock::now() + std::chrono::seconds{3};
  const auto deadline = steady_clock::now() + timeout_;
  while (const auto node = next_node(deadline)) {
    const auto attempt_deadline = std::min(deadline, steady_clock::now() + timeout_ / 3);
    const auto last_attempt = send(*node, request, attempt_deadline);
    if (last_attempt.outcome == refused || last_attempt.outcome == failed)
      throw failure{1, last_attempt.text};
    auto body = last_attempt.outcome == accepted
                  ? last_attempt.connection->read_all(attempt_deadline, body_bytes_max)
                  : caucus::error{caucus::errc::unreachable, last_attempt.text};
    if (body) {
      rotation_.repeat();
      return *std::move(body);
    }
    rotation_.record_problem(body.reason().what);
    if (steady_clock::now() > notice_time) {
      notice_time = time_point::max();
      std::cerr << "caucus: " << describe_problems() << "\nTrying again.\n";
    }
    may_be_executed =
      may_be_executed || last_attempt.outcome == accepted || last_attempt.outcome == unknown;
  }
  throw failure{may_be_executed ? timeout_status : 1, describe_problems()};
}

void message_caller::watch(const std::string& path,
                           const std::function<void(const event_reader::event&)>& on_event) {
  using enum attempt::outcome_kind;
  auto deadline = steady_clock::now() + timeout_;
  std::string last_id;
  std::string last_data;
  client_.discover_nodes(); // Do this now, while the configured node still runs.
  while (const auto node = next_node(deadline)) {
    outgoing_request request{.path = path, .accept = "text/event-stream"};
    if (!last_id.empty())
      request.headers.emplace_back("Last-Event-ID", last_id);
    const auto last_attempt =
      send(*node, request, std::min(deadline, steady_clock::now() + timeout_ / 3));
    if (last_attempt.outcome == refused || last_attempt.outcome == failed)
      throw failure{last_attempt.outcome == failed ? handler_failed_status : 1, last_attempt.text};
    if (last_attempt.outcome != accepted) {
      rotation_.record_problem(last_attempt.text);
      continue;
    }
    for (event_reader reader;;) {
      const auto bytes =
        last_attempt.connection->read_some(steady_clock::now() + stream_idle_timeout);
      if (!bytes || bytes->empty())
        break;
      const auto events = reader.feed(*bytes);
      if (!events)
        throw failure{1, to_string(*node) + ": " + events.reason().what};
      for (const auto& event : *events) {
        if (!event.id.empty())
          last_id = caucus::printable(event.id);
        // Each new connection repeats the current result, or the reason why there is none.
        if (std::exchange(last_data, event.data) != event.data)
          on_event(event);
      }
    }
    rotation_.record_problem("the stream has ended");
    deadline = steady_clock::now() + timeout_;
  }
  throw failure{1, describe_problems()};
}

message_caller::attempt message_caller::send(const endpoint& node, const outgoing_request& request,
                                             time_point deadline) {
  using enum attempt::outcome_kind;
  auto connection = client_.connect(node, deadline);
  if (!connection)
    return {unreachable, connection.reason().what};
  has_reached_node_ = true;
  const auto status = (*connection)->ask(request, deadline);
  if (!status)
    return {unknown, status.reason().what};
  if (*status == 200)
    return {.connection = *std::move(connection)};
  return read_error(**connection, *status, deadline);
}

message_caller::attempt message_caller::read_error(blocking_request& connection, unsigned status,
                                                   time_point deadline) {
  using enum attempt::outcome_kind;
  const auto body = connection.read_all(deadline);
  const auto fields = body ? json::parse(*body, nullptr, false) : json{};
  attempt failed_attempt{.text = caucus::printable(string_field(fields, "message")),
                         .code = string_field(fields, "error")};
  if (failed_attempt.text.empty())
    failed_attempt.text =
      "the answer has status " + std::to_string(status)
      + (body && !body->empty()
           ? ": " + caucus::printable(body->substr(0, std::min(body->find('\n'), size_t{300})))
           : "");
  if (const auto code = string_field(fields, "code"); !code.empty())
    failed_attempt.text += " (" + caucus::printable(code) + ")";
  // Responses of proxies and of waiting nodes have no field `outcome`.
  const auto outcome = string_field(fields, "outcome");
  if (outcome == "committed" || status == 422)
    failed_attempt.outcome = failed;
  else if (outcome == "not_executed")
    failed_attempt.outcome = status >= 500 ? unavailable : refused;
  else if (status >= 400 && status < 500 && outcome.empty())
    failed_attempt.outcome = refused;
  else if (status == 503 && outcome.empty() && !failed_attempt.code.empty())
    failed_attempt.outcome = unavailable; // A node that waits for `caucus init`.
  else
    failed_attempt.outcome = unknown;
  return failed_attempt;
}

std::optional<endpoint> message_caller::next_node(time_point deadline) {
  rotation_.add(client_.nodes());
  if (rotation_.is_round_over()) {
    if (!has_reached_node_)
      return std::nullopt;
    client_.discover_nodes();
    rotation_.add(client_.nodes());
  }
  auto node = rotation_.next(pause_between_attempts);
  // An attempt that is cut off at once would only turn "not executed" into "unknown".
  if (rotation_.problem_count() != 0 && deadline - steady_clock::now() < timeout_ / 10)
    return std::nullopt;
  return node;
}

std::string message_caller::describe_problems() const {
  auto text = rotation_.describe_problems("no node has given a result");
  if (!has_reached_node_)
    text += "\nSay where the nodes are: --nodes HOST:PORT,… or the variable CAUCUS_NODES";
  return text;
}

} // namespace caucus_tool
