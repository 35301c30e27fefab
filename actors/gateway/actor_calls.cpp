#include "actors/gateway/actor_calls.hpp"

#include "actors/gateway/arguments.hpp"
#include "actors/gateway/event_stream.hpp"
#include "actors/message_state/idempotency_keys.hpp"
#include "actors/replicated/machine/own_commands.hpp"
#include "actors/upgrades/atom_spellings.hpp"
#include "transport/http/media_type.hpp"

namespace caucus::gateway {

namespace {

/// A request that has passed all checks.
struct actor_call {
  http::exchange_ptr exchange;
  addressed_actor actor{};
  const exposed_message* message = nullptr; ///< The actor's table owns it.
  const handler_row* row = nullptr;
  std::string arguments{};
  std::string key_prefix{};                ///< Empty without an idempotency key.
  std::shared_ptr<open_streams> streams{}; ///< Null unless the call is a subscription.
};

using check = std::optional<failure>;

/// KIND, NAME and MESSAGE, decoded.
std::optional<std::array<std::string, 3>> split_path(std::string_view path) {
  std::array<std::string, 3> parts;
  path.remove_prefix(actors_root.size());
  if (std::ranges::count(path, '/') != 2)
    return std::nullopt;
  for (auto& part : parts) {
    const auto end = std::min(path.find('/'), path.size());
    auto decoded = http::from_percent(path.substr(0, end));
    if (!decoded)
      return std::nullopt;
    part = *std::move(decoded);
    path.remove_prefix(std::min(end + 1, path.size()));
  }
  return parts;
}

check find_message(actor_call& call, const actor_finder& finder) {
  auto parts = split_path(call.exchange->asked().path);
  if (!parts)
    return failure{404, "not_found",
                   "the path is /v1/actors/KIND/NAME/MESSAGE, and each part is percent-encoded"};
  auto& [kind, name, wanted] = *parts;
  auto actor = finder.identify(std::move(kind), std::move(name));
  if (!actor)
    return failure_of(actor.reason());
  call.actor = *std::move(actor);
  if (!call.actor.table)
    return failure_of(error{errc::not_member, "this node's program doesn't offer the kind '"
                                                + call.actor.kind + "'; ask another node"});
  const auto exposed = call.actor.table->exposed_messages();
  auto found = std::ranges::find(exposed, wanted, &exposed_message::name);
  if (found == exposed.end())
    found = std::ranges::find(exposed, upgrades::other_spelling(wanted), &exposed_message::name);
  if (found == exposed.end())
    return failure{404, "not_found",
                   "this actor exposes no such message; /v1/openapi.json lists those that it does"};
  call.message = &*found;
  call.row = call.actor.table->find(found->id);
  return std::nullopt;
}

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

std::string why_level_is_lower(const peer_context& peers) {
  auto behind =
    peers.gate->speaks() < feature_level::idempotency_keys ? peers.node->options.id : node_id{};
  for (const auto id : peers.registry->connected())
    if (const auto level = peers.gate->spoken_by(id);
        level != 0 && level < feature_level::idempotency_keys)
      behind = id;
  return behind ? cluster::node_name(behind.value())
                    + " runs an older release, or has a lower feature-level"
                : "that is in force only once all nodes speak it and have been connected at the "
                  "same time; start or remove those that are away";
}

check read_idempotency_key(actor_call& call, const peer_context& peers) {
  constexpr std::string_view header = "Idempotency-Key";
  const auto count = call.exchange->count_headers(header);
  if (count == 0 || !call.row->is_command)
    return std::nullopt;
  auto key = call.exchange->header(header);
  if (key.size() >= 2 && key.starts_with('"') && key.ends_with('"')) // The IETF's draft has quotes.
    key = key.substr(1, key.size() - 2);
  if (count > 1 || key.empty() || key.size() > messaging::idempotency_key_bytes_max)
    return failure{400, "invalid_argument", "a request has one Idempotency-Key of 1 to 255 bytes"};
  if (call.actor.table->state.applied_index != nullptr)
    return failure{409, "idempotency_unsupported",
                   "this actor keeps its own state (applied_index), so it can't remember keys"};
  if (peers.gate->level() < feature_level::idempotency_keys)
    return failure{503, "version_mismatch",
                   "an Idempotency-Key needs feature level 8, but " + why_level_is_lower(peers)};
  call.key_prefix = keyed_prefix(key, peers.node->options.idempotency_key_timeout_ms);
  return std::nullopt;
}

void send_call(const std::shared_ptr<actor_call>& call, const result<actor_target>& target) {
  if (!target)
    return call->exchange->answer(to_response(failure_of(target.reason())));
  auto bytes = target->request(call->row->id, call->arguments);
  bytes.insert(0, call->key_prefix);
  target->group().submit(*call->row, shared_bytes::copy_of(bytes), [call](const outcome& x) {
    call->exchange->answer(
      to_response(*call->message, x, call->row->is_command, !call->key_prefix.empty()));
  });
}

void subscribe_to_call(const std::shared_ptr<actor_call>& call,
                       const result<actor_target>& target) {
  if (!target)
    return event_stream::refuse(*call->exchange, failure_of(target.reason()));
  const auto stream = event_stream::open(call->exchange, call->actor.table, *call->message);
  if (call->streams->add(stream, call->exchange))
    target->subscribe(stream, call->row->id, call->arguments);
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
  const auto call = std::make_shared<actor_call>(actor_call{exchange});
  if (is_subscription(*exchange))
    call->streams = finder.streams();
  auto failed = find_message(*call, finder);
  if (!failed && method != "POST") {
    if (call->row->is_command)
      return exchange->answer(method_not_allowed(
        "POST", "this message is a command: it takes POST only, and can't be watched"));
    if (method != "GET" && method != "HEAD")
      return exchange->answer(method_not_allowed("GET, HEAD, POST", "a query takes GET or POST"));
  }
  if (!failed)
    failed = read_call_arguments(*call);
  if (!failed)
    failed = read_idempotency_key(*call, peers);
  if (failed)
    refuse_call(*exchange, *failed);
  else
    finder.reach(call->actor, [call](const result<actor_target>& target) {
      (call->streams ? subscribe_to_call : send_call)(call, target);
    });
}

} // namespace caucus::gateway
