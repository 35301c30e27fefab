#include "actors/modules/calls/call_executor.hpp"

#include "actors/call/visitor.hpp"
#include "actors/modules/common/causes.hpp"
#include "actors/modules/common/handler_run.hpp"
#include "actors/modules/common/late_calls.hpp"

namespace caucus::modules {

namespace {

error refusal_of_query(const handler_row* row) {
  return {errc::rejected_by_machine,
          row != nullptr
            ? row->name + " is a command in this node's program, not a query"
            : "this program has no handler for the query; start its newest version on this node"};
}

class probed_call {
public:
  explicit probed_call(handler_probe& probe) : probe_{probe} { probe_.enter(); }
  ~probed_call() { probe_.leave(); }
  probed_call(const probed_call&) = delete;
  probed_call& operator=(const probed_call&) = delete;

private:
  handler_probe& probe_;
};

} // namespace

void call_executor::declare(command_table& table) {
  for (const auto part : {commands::named, commands::visitor}) {
    table.add_command<command_table::undecoded>(
      part, [this](auto bytes) { return execute(call_envelope::parse(bytes)); });
    table.add_query<command_table::undecoded>(
      part, [this](auto bytes) { return evaluate(call_envelope::parse(bytes)); });
  }
}

invocation call_executor::invocation_of(const std::optional<call_envelope>& call) const {
  if (!call || call->actor.has_value() != context_.shard.has_value())
    return {};
  return {.row = context_.program.find(call->message),
          .arguments = call->arguments,
          .actor = call->actor.value_or(""),
          .is_from_outside = true,
          .message = call->message,
          .visitor = call->visitor,
          .cause = call->key && context_.draft
                     ? cause_from(context_.path_of(*call->actor), std::string{call->key->text})
                     : 0};
}

apply_result call_executor::execute(const std::optional<call_envelope>& call) {
  if (context_.shard && !(call && call->actor))
    throw_missing_command(nullptr);
  const auto x = invocation_of(call);
  if (!context_.has_name(x.actor))
    return error{errc::rejected_by_machine,
                 "the actor belongs to another shard than " + context_.group};
  // A plain group doesn't wait to see whether the handler sends, because it may be unable to undo
  // it.
  if (auto refused = context_.shard ? std::nullopt : effects_.refusal_if_full())
    return *std::move(refused);
  if (auto refused = versions_.refusal_of_new(x.message, {}))
    return *std::move(refused);
  if (auto denied = check_command_rule(x))
    return *std::move(denied);
  if (auto refused = refusal_for_pause(x))
    return *std::move(refused);
  if (x.row == nullptr || !x.row->is_command)
    throw_missing_command(x.row);
  const auto reply = run_in_version(x);
  return reply ? apply_result{shared_bytes::copy_of(*reply)} : reply.reason();
}

std::optional<error> call_executor::refusal_for_pause(const invocation& x) const {
  auto refused = pauses_.refusal_for(x.actor);
  // What is parked behind a late call waits for that one.
  if (refused && refused->code == errc::call_deferred && context_.late->awaits(x))
    return std::nullopt;
  return refused;
}

template <class Run>
std::optional<apply_result> call_executor::check_rule(const invocation& x, Run run_rule) const {
  constexpr std::string_view returned_true{"\0\1", 2};
  const auto rule = handlers::encoded_sender{x.visitor}.rule();
  if (rule == 0)
    return std::nullopt;
  if (auto refused = versions_.refusal_of_new(rule, "the message's rule"))
    return *std::move(refused);
  const auto* row = context_.program.find(rule);
  result<std::string> reply = std::string{};
  try {
    reply = run_rule(invocation{.row = row != nullptr && !row->is_command ? row : nullptr,
                                .actor = x.actor,
                                .message = rule,
                                .visitor = x.visitor});
  } catch (...) {
    if (row == nullptr)
      throw;
    reply = result_of_thrown(*row);
  }
  if (!reply)
    return reply.reason();
  if (*reply == returned_true)
    return std::nullopt;
  return shared_bytes::copy_of(denied_reply);
}

std::optional<apply_result> call_executor::check_command_rule(const invocation& x) {
  return check_rule(x, [&](const invocation& rule) -> result<std::string> {
    if (auto refused = refusal_for_pause(x))
      return *std::move(refused);
    if (rule.row == nullptr)
      throw unreadable_command{"this program lacks the rule of a command in the log"};
    context_.depends_on_program = true;
    return run(rule);
  });
}

std::optional<apply_result> call_executor::find_denial(const call_envelope& call) {
  return check_command_rule(invocation_of(call));
}

apply_result call_executor::evaluate(const std::optional<call_envelope>& call) const {
  if (context_.shard && !(call && call->actor && context_.has_name(*call->actor)))
    return error{errc::rejected_by_machine,
                 context_.group
                   + " is a shard: ask one of its actors, with a handle from node::actor"};
  const auto x = invocation_of(call);
  if (auto refused = versions_.refusal_of_new(x.message, {}))
    return *std::move(refused);
  if (x.row == nullptr || x.row->is_command)
    return refusal_of_query(x.row);
  if (auto denied = check_rule(x, [this](const invocation& rule) {
        return rule.row != nullptr ? states_.evaluate(rule) : "";
      }))
    return *std::move(denied);
  return shared_bytes::copy_of(states_.evaluate(x));
}

result<std::string> call_executor::run_in_version(const invocation& x) {
  if (context_.terms && !context_.terms->scope.limits.empty())
    if (auto refused = versions_.refusal_of_arguments(x))
      return *std::move(refused);
  try {
    return run(x);
  } catch (const unreadable_command&) { // No handler has run. Newer programs have refused it above.
    if (auto refused = versions_.refusal_of_arguments(x))
      return *std::move(refused);
    throw;
  }
}

result<std::string> call_executor::run(const invocation& x) {
  if (x.row->is_command)
    last_command_ = context_.now.index;
  if (guard_ == nullptr || guard_->begin_call(x.position))
    return x.row->is_command ? execute_probed(x) : states_.evaluate(x);
  context_.depends_on_program = true;
  std::string reply;
  handlers::write_error(
    caf::make_error(caf::sec::runtime_error, x.row->name + " was skipped by an operator"), reply);
  return reply;
}

result<std::string> call_executor::execute_probed(const invocation& x) {
  context_.depends_on_program = true;
  const auto& listener = context_.listener;
  auto* probe = listener.services ? listener.services->probe.get() : nullptr;
  // Self-persisting states have no version, and named actors needn't be deterministic.
  if (probe == nullptr || !listener.version || context_.shard)
    return target_.execute(x);
  const auto& now = context_.now;
  const auto hash_state = [&] {
    return extend_hash(0, states_.stored_state(x.actor).value_or(""));
  };
  auto input = extend_hash(extend_hash(hash_state(), context_.group), x.arguments);
  for (const auto part :
       {now.index.value(), now.term.value(), static_cast<uint64_t>(now.wall_ns), x.position,
        effects_.head.waiting.next_id(), uint64_t{std::hash<const handler_row*>{}(x.row)}})
    input = rng::mix(input + part);
  trace_.probed_effects = 0;
  auto reply = [&] {
    const probed_call running{*probe};
    return target_.execute(x);
  }();
  if (trace_.value.is_comparable)
    probe->record({.group = context_.group,
                   .actor = x.actor,
                   .message = x.row->name,
                   .input = input,
                   .state = hash_state(),
                   .effects = trace_.probed_effects,
                   .result = reply ? extend_hash(0, *reply) : 0,
                   .is_replay = now.is_replay});
  return reply;
}

} // namespace caucus::modules
