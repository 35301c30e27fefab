#include "actors/modules/keys/keyed_calls.hpp"

#include "actors/call/visitor.hpp"
#include "actors/modules/common/hashing_sink.hpp"

namespace caucus::modules {

void keyed_calls::declare(command_table& table) {
  table.add_key_spaces(
    {key_spaces::idempotency_key, key_spaces::key_sweep, key_spaces::key_expiry});
  table.add_command<command_table::undecoded>(commands::keyed,
                                              [this](auto bytes) { return execute(bytes); });
  table.add_command(commands::expire_keys, [this]() -> result<void> {
    if (auto refused = context_.refusal_before_layout())
      return *std::move(refused);
    keys_.remove_expired(context_.now);
    return {};
  });
}

int64_t keyed_calls::add_to_agenda(agenda& due, const agenda_query& asked) {
  const auto sweep_ns = keys_.next_sweep_ns();
  if (sweep_ns <= asked.now_ns)
    due.add(commands::expire_keys, std::tuple{});
  return sweep_ns;
}

apply_result keyed_calls::execute(std::string_view command) {
  using messaging::key_verdict;
  const auto call = call_envelope::parse(command);
  if (!call)
    throw unreadable_command{"a command with an idempotency key doesn't decode"};
  if (context_.is_self_persisting()) // It doesn't replay its log, so it would forget.
    return error{errc::rejected_by_machine,
                 "an actor that keeps its own state (applied_index) takes no idempotency keys"};
  const auto use_for = [&](uint64_t request_hash) {
    return messaging::idempotency_keys::use{call->actor.value_or(""), call->key->text, request_hash,
                                            call->key->timeout_ms};
  };
  hashing_sink request; // Without the visitor, because a renewed token can have other claims.
  for (const auto piece : call->request_bytes)
    static_cast<void>(request.take(piece));
  const auto use = use_for(request.hash());
  auto earlier = keys_.find(context_.now, use);
  for (const auto rewrite : {&versions::as_before_switch, &versions::in_other_spelling})
    if (earlier && earlier->front() == static_cast<char>(key_verdict::other_request))
      if (const auto older = (versions_.*rewrite)(call->bare().encode()))
        earlier = keys_.find(context_.now, use_for(hash_of_bytes(older->view())));
  if (earlier)
    return calls_.find_denial(*call).value_or(shared_bytes::copy_of(*earlier));
  auto reply = calls_.execute(call);
  if (!reply || reply->view() == denied_reply) // Nothing was executed, so a retry may be.
    return reply;
  context_.announce(keys_.add(context_.now, use, reply->view()));
  return shared_bytes::copy_of(static_cast<char>(key_verdict::executed)
                               + std::string{reply->view()});
}

} // namespace caucus::modules
