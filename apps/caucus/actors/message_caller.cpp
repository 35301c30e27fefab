#include "apps/caucus/actors/message_caller.hpp"

#include "apps/caucus/command.hpp"
#include "apps/caucus/text/for_shell.hpp"
#include "apps/caucus/text/printable.hpp"

#include <algorithm>
#include <thread>

namespace caucus_tool {

using caucus::endpoint;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::milliseconds pause_between_attempts{200};
/// A node writes to each stream at least every 25 seconds.
constexpr std::chrono::seconds stream_silence_max{30};

} // namespace

std::string message_caller::call(node_request request, idempotency retry) {
  using enum attempt::outcome;
  const auto deadline = steady_clock::now() + timeout_;
  bool may_be_executed = false;
  while (const auto node = next_node(deadline)) {
    request.headers.clear();
    auto until = deadline;
    if (!retry.key.empty()) {
      request.headers.emplace_back("Idempotency-Key", retry.key);
      until = std::min(deadline, steady_clock::now() + timeout_ / 3); // Leaves time for others.
    }
    auto tried = send(*node, request, until);
    if (tried.is == accepted) {
      auto body = tried.connection->read_all(until);
      if (body && json::accept(*body))
        return *std::move(body);
      tried = {unknown,
               body ? "its answer isn't JSON; is this a node's port?" : body.reason().what};
    }
    if (tried.is == failed)
      throw failure{handler_failed_status, tried.text};
    const bool rejects_key =
      tried.code == "idempotency_unsupported" || tried.code == "version_mismatch";
    if (rejects_key && retry.is_optional && !may_be_executed && !retry.key.empty()) {
      retry.key.clear();
      --next_; // The same node again.
      continue;
    }
    if (tried.is == refused && !may_be_executed)
      throw failure{1, tried.text};
    note_problem(*node, tried);
    may_be_executed = may_be_executed || tried.is == unknown;
    if (tried.is == refused || (may_be_executed && retry.key.empty()))
      break;
  }
  if (!may_be_executed)
    throw failure{1, problems()};
  throw failure{3, problems() + "\nThe message may have been executed."
                     + (retry.key.empty()
                          ? " It had no idempotency key, so look at the actor before you repeat it."
                          : " To repeat it safely, add --idempotency-key " + for_shell(retry.key))};
}

void message_caller::watch(const std::string& path,
                           const std::function<void(const event_reader::event&)>& on_event) {
  using enum attempt::outcome;
  auto deadline = steady_clock::now() + timeout_;
  std::string last_id;
  std::string last_data;
  cluster_.discover_nodes(); // While the named node still runs.
  while (const auto node = next_node(deadline)) {
    node_request request{.path = path, .accept = "text/event-stream"};
    if (!last_id.empty())
      request.headers.emplace_back("Last-Event-ID", last_id);
    const auto tried = send(*node, request, std::min(deadline, steady_clock::now() + timeout_ / 3));
    if (tried.is == refused || tried.is == failed)
      throw failure{tried.is == failed ? handler_failed_status : 1, tried.text};
    if (tried.is != accepted) {
      note_problem(*node, tried);
      continue;
    }
    for (event_reader reader;;) {
      const auto bytes = tried.connection->read_some(steady_clock::now() + stream_silence_max);
      if (!bytes || bytes->empty())
        break;
      const auto events = reader.take(*bytes);
      if (!events)
        throw failure{1, to_string(*node) + ": " + events.reason().what};
      for (const auto& event : *events) {
        if (!event.id.empty())
          last_id = printable(event.id);
        // Each new connection repeats the current result, or the reason why there is none.
        if (std::exchange(last_data, event.data) != event.data)
          on_event(event);
      }
    }
    note_problem(*node, {unavailable, "the stream has ended"});
    deadline = steady_clock::now() + timeout_;
  }
  throw failure{1, problems()};
}

message_caller::attempt message_caller::send(const endpoint& node, const node_request& request,
                                             time_point until) {
  using enum attempt::outcome;
  auto connection = cluster_.connect(node, until);
  if (!connection)
    return {unreachable, connection.reason().what};
  has_reached_node_ = true;
  const auto sent = (*connection)->send(request, until);
  const auto status =
    sent ? (*connection)->read_status(until) : caucus::result<unsigned>{sent.reason()};
  if (!status)
    return {unknown, status.reason().what};
  if (*status == 200)
    return {.connection = *std::move(connection)};
  return read_error(**connection, *status, until);
}

message_caller::attempt message_caller::read_error(node_connection& from, unsigned status,
                                                   time_point until) {
  using enum attempt::outcome;
  const auto body = from.read_all(until);
  const auto fields = body ? json::parse(*body, nullptr, false) : json{};
  attempt tried{.text = printable(text_of(fields, "message")), .code = text_of(fields, "error")};
  if (tried.text.empty())
    tried.text = "the answer has status " + std::to_string(status)
                 + (body && !body->empty()
                      ? ": " + printable(body->substr(0, std::min(body->find('\n'), size_t{300})))
                      : "");
  if (status == 404 && tried.text.starts_with("There is nothing at this path"))
    tried.text = "this node runs an older release, which doesn't serve actors over HTTP";
  // Proxies and older nodes name no outcome.
  const auto outcome = text_of(fields, "outcome");
  if (outcome == "committed" || status == 422)
    tried.is = failed;
  else if (outcome == "not_executed")
    tried.is = status >= 500 ? unavailable : refused;
  else if (status >= 400 && status < 500 && outcome.empty())
    tried.is = refused;
  else if (status == 503 && outcome.empty() && !tried.code.empty())
    tried.is = unavailable; // A node that waits for `caucus init`.
  else
    tried.is = unknown;
  return tried;
}

std::optional<endpoint> message_caller::next_node(time_point deadline) {
  if (next_ >= cluster_.nodes().size()) {
    if (!has_reached_node_)
      return std::nullopt;
    cluster_.discover_nodes();
  }
  if (next_ >= cluster_.nodes().size()) {
    std::this_thread::sleep_for(pause_between_attempts);
    next_ = 0;
  }
  // An attempt that is cut off at once would only turn "not executed" into "unknown".
  if (!problems_.empty() && deadline - steady_clock::now() < timeout_ / 10)
    return std::nullopt;
  return cluster_.nodes().at(next_++);
}

void message_caller::note_problem(const endpoint& node, const attempt& tried) {
  std::erase_if(problems_, [&](const auto& x) { return x.first == node; });
  problems_.emplace_back(node, tried.text);
}

std::string message_caller::problems() const {
  std::string text = problems_.size() == 1 ? "" : "no node has given a result";
  for (const auto& [node, why] : problems_)
    text += (problems_.size() == 1 ? "" : "\n  ") + to_string(node) + ": " + why;
  if (!has_reached_node_)
    text += "\nSay where the nodes are: --nodes HOST:PORT,… or the variable CAUCUS_NODES";
  return text;
}

} // namespace caucus_tool
