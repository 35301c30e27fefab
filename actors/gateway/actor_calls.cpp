#include "actors/gateway/actor_calls.hpp"

#include "actors/call/envelope.hpp"
#include "actors/call/written_error.hpp"
#include "actors/data/data_model.hpp"
#include "actors/gateway/arguments.hpp"
#include "actors/gateway/call_list.hpp"
#include "actors/gateway/event_stream.hpp"
#include "actors/gateway/subscriptions.hpp"
#include "actors/gateway/visitors.hpp"
#include "actors/modules/keys/idempotency_keys.hpp"
#include "actors/replicated/handles/result_wait.hpp"
#include "base/ascii_case.hpp"
#include "transport/http/media_type.hpp"

namespace caucus::gateway {

namespace {

/// A request that has passed all checks.
struct actor_call : addressed_message {
  http::exchange_ptr exchange;
  std::string key_prefix{};                        ///< Empty without an idempotency key.
  std::chrono::seconds wait = result_wait_default; ///< For a workflow's result.
};

using check = std::optional<failure>;

check read_call_arguments(actor_call& call) {
  const auto& request = call.exchange->asked();
  const bool is_post = request.method == "POST";
  if (is_post && !request.body.empty()
      && !http::is_media_type(call.exchange->header("Content-Type"), "application/json"))
    return failure{415, "unsupported_media_type",
                   "a body needs the header 'Content-Type: application/json' (curl: --json)"};
  if (const auto encoding = call.exchange->header("Content-Encoding");
      !request.body.empty() && !encoding.empty() && !http::is_media_type(encoding, "identity"))
    return failure{415, "unsupported_media_type",
                   "a body can't have a Content-Encoding; send it uncompressed"};
  if (is_post ? !request.query.empty() : !request.body.empty())
    return failure{400, "invalid_argument",
                   "POST takes its arguments in the body, and GET in the query of the URL"};
  auto read = is_post ? arguments_from_body(*call.message, request.body)
                      : arguments_from_query(*call.message, request.query);
  if (auto* failed = std::get_if<failure>(&read))
    return std::move(*failed);
  call.arguments = std::get<std::string>(std::move(read));
  return std::nullopt;
}

check read_idempotency_key(actor_call& call, const peer_context& peers) {
  constexpr std::string_view header = "Idempotency-Key";
  const auto count = call.exchange->count_headers(header);
  // A workflow's name is its key.
  if (count == 0 || !call.row->is_command || call.row->awaited_query != 0)
    return std::nullopt;
  auto key = call.exchange->header(header);
  if (key.size() >= 2 && key.starts_with('"') && key.ends_with('"')) // The IETF's draft has quotes.
    key = key.substr(1, key.size() - 2);
  if (count > 1 || key.empty() || key.size() > messaging::idempotency_key_bytes_max)
    return failure{400, "invalid_argument", "a request has one Idempotency-Key of 1 to 255 bytes"};
  if (call.actor.table->state.applied_index != nullptr)
    return failure{409, "idempotency_unsupported",
                   "this actor keeps its own state (applied_index), so it can't remember keys"};
  call.key_prefix =
    keyed_prefix(scoped_key(*call.exchange, key), peers.node->options.idempotency_key_timeout_ms);
  return std::nullopt;
}

/// `Prefer: wait=SECONDS` of RFC 7240, which asks servers to ignore what they don't understand.
void read_preferred_wait(actor_call& call) {
  constexpr uint32_t seconds_max = 60;
  constexpr std::string_view name = ",wait=";
  auto preferences = "," + to_lower_case(std::string{call.exchange->header("Prefer")});
  std::erase_if(preferences, [](char x) { return x == ' ' || x == '\t' || x == '"'; });
  uint32_t seconds = 0;
  if (const auto start = preferences.find(name);
      start != preferences.npos
      && std::from_chars(preferences.data() + start + name.size(),
                         preferences.data() + preferences.size(), seconds)
             .ec
           == std::errc{})
    call.wait = std::chrono::seconds{std::min(seconds, seconds_max)};
}

void answer_call(const actor_call& call, const outcome& x) {
  if (call.row->awaited_query != 0 && is_still_unfinished(x))
    return call.exchange->answer(
      to_response(failure{504, unfinished_code, x.detail, outcome_kind::unknown}));
  call.exchange->answer(to_response(*call.message, x, call.row->is_command,
                                    !call.key_prefix.empty(), call.is_from_visitor));
}

void send_call(const std::shared_ptr<actor_call>& call, const result<actor_target>& target) {
  if (!target)
    return call->exchange->answer(to_response(failure_of(target.reason())));
  submit_with_others([call, to = *target, request = call->request_for(*target, call->key_prefix)] {
    outcome_callback done = [call](const outcome& x) { answer_call(*call, x); };
    if (call->row->awaited_query != 0)
      done = awaiting_result(to.group_handle, *call->row, request, call->wait, std::move(done));
    to.group().submit(*call->row, request, std::move(done));
  });
}

} // namespace

void refuse_call(http::exchange& exchange, const failure& why) {
  if (is_subscription(exchange))
    event_stream::refuse(exchange, why);
  else
    exchange.answer(to_response(why));
}

void call_actor(const http::exchange_ptr& exchange, actor_finder& finder,
                const peer_context& peers) {
  const auto& method = exchange->asked().method;
  const auto call = std::make_shared<actor_call>(actor_call{{}, exchange});
  auto failed = find_message(
    *call, std::string_view{exchange->asked().path}.substr(actors_root.size()), finder);
  if (!failed && method != "POST") {
    if (call->row->is_command)
      return exchange->answer(method_not_allowed(
        "POST", "this message is a command: it takes POST only, and can't be watched"));
    if (method != "GET" && method != "HEAD")
      return exchange->answer(method_not_allowed("GET, HEAD, POST", "a query takes GET or POST"));
  }
  if (!failed)
    failed = admit_sender(*call, *exchange);
  // Release 0.3.0 starts a caller's workflow without a sender. A start with one wouldn't count as
  // a repetition on its replicas.
  if (!failed && !call->is_from_visitor && is_workflow(*call->actor.table)
      && peers.gate->level() < feature_level::release_0_4)
    call->visitor_prefix.clear();
  if (!failed)
    failed = read_call_arguments(*call);
  if (!failed)
    failed = read_idempotency_key(*call, peers);
  if (!failed && call->row->awaited_query != 0)
    read_preferred_wait(*call);
  if (failed)
    refuse_call(*exchange, *failed);
  else if (is_subscription(*exchange))
    subscribe_to_one(exchange, *call, finder);
  else if (call->row->awaited_query == 0 || finder.streams()->add_waiting(exchange))
    finder.reach(call->actor, std::bind_front(send_call, call));
}

} // namespace caucus::gateway
