// The messages of a workflow's named actor, and their handlers.

#include "actors/call/visitor.hpp"
#include "actors/call/written_error.hpp"
#include "actors/workflows/report.hpp"
#include "actors/workflows/transition.hpp"
#include "actors/workflows/workflow_module.hpp"

namespace caucus::workflows {

namespace {

using classes::message_definition;
/// The bytes of a result, or a refusal.
using raw_reply = reply<std::string>;

/// Fewer than actors have, because steps are batched for each pair of shards.
constexpr uint32_t default_shards = 6;
constexpr char starter_rule_message[] = "@is_starter";

/// One message for a workflow.
struct received {
  const message_definition& message;
  instance& state;
  effects& out;
  std::string_view arguments;
  transition change{state, out};

  [[nodiscard]] const program& code() const { return *message.actor->model.workflow; }
  [[nodiscard]] const end_user& user() const { return out.sender()->user(); }
  /// Empty unless an actor has sent it.
  [[nodiscard]] std::string sending_actor() const {
    const auto* origin = out.sender()->origin();
    return origin != nullptr ? messaging::actor_path(origin->sender_kind, origin->sender_name) : "";
  }
  [[nodiscard]] bool is_from_starter() const {
    return !state.user.empty() && user().subject == state.starter
           && user().issuer == messaging::decode<end_user>(state.user).issuer;
  }
};

/// What a message does to a name without a workflow.
enum class if_missing { handle, refuse, ignore };

template <auto Handler, if_missing Missing = if_missing::refuse>
void handle(const message_definition& message, void* state, effects& out,
            std::string_view arguments, std::string& result) {
  if (!out.exists() && Missing == if_missing::refuse)
    return classes::write_refusal(
      {not_found_code, "no workflow has this name: it hasn't been started, or it has been erased",
       404},
      result);
  if (!out.exists() && Missing == if_missing::ignore) {
    out.erase();
    return result.push_back(0);
  }
  received x{message, *static_cast<instance*>(state), out, arguments};
  const auto answer = Handler(x);
  if (const auto* refused = answer.refused()) {
    if (refused->code.empty()) // An exception's text, which isn't for visitors.
      return handlers::write_error(caf::make_error(caf::sec::runtime_error, refused->message),
                                   result);
    return classes::write_refusal(*refused, result);
  }
  x.change.update_status();
  result.push_back(0);
  if constexpr (requires { answer.value(); })
    result += answer.value();
}

bool repeats_start(const received& x) {
  const auto first = x.state.journal.at(0);
  // An actor or a caller must not adopt a workflow that a user controls.
  const bool may_join = x.user().is_trusted
                          ? x.state.user.empty() || x.sending_actor().empty()
                          : x.is_from_starter() || (x.user().is_caller() && x.state.user.empty());
  if (!may_join || first.label != x.code().run().signature())
    return false;
  if (first.payload == x.arguments)
    return true;
  // A type may have got a new version since.
  const auto before = convert(x.message.arguments, first.payload, x.out.type_limits());
  const auto now = convert(x.message.arguments, x.arguments, x.out.type_limits());
  return before && before == now;
}

reply<> on_start(received& x) {
  if (!x.out.exists())
    return x.change.start(
      {event_type::started, 0, x.code().run().signature(), std::string{x.arguments}}, x.user(),
      x.sending_actor());
  if (!repeats_start(x))
    return refusal{name_taken_code,
                   "a workflow with this name has other arguments, or another user has started it",
                   409};
  return {};
}

/// `workflow_module` replaces the empty result with that of `on_result`.
reply<> on_run(received& x) {
  const auto started = on_start(x);
  const auto* origin = x.out.sender()->origin();
  return started.refused() == nullptr && origin != nullptr ? x.change.add_waiter(*origin) : started;
}

raw_reply on_result(received& x) { return x.state.is_finished() ? x.state.result() : unfinished(); }
raw_reply on_status(received& x) { return messaging::encode(x.state.status_name()); }
/// Without a workflow the rule holds, so that a user learns that there is none.
raw_reply on_starter_rule(received& x) {
  return messaging::encode(!x.out.exists() || x.is_from_starter());
}
reply<> on_cancel(received& x) { return x.change.cancel(); }
reply<> on_order(received& x) { return x.change.obey(messaging::decode<order>(x.arguments)); }

raw_reply on_report(received& x) {
  return describe_workflow(x.state, x.code(), messaging::decode<uint64_t>(x.arguments));
}

reply<> on_signal(received& x) {
  return x.change.signal({event_type::signal, 0, x.message.signature(), std::string{x.arguments}});
}

reply<> on_parent_cancels(received& x) {
  const bool concerns_it =
    x.state.phase == status_code::running && x.state.parent == x.sending_actor();
  return concerns_it ? x.change.cancel() : reply<>{};
}

reply<> on_expire(received& x) {
  x.out.erase();
  return {};
}

template <event_type Type>
event plain_outcome(std::string_view bytes) {
  return {Type, 0, {}, std::string{bytes}};
}

event unknown_outcome(const std::string& why) {
  return {event_type::note, 0, shortened("its outcome is unknown: " + why)};
}

event refused_outcome(std::string_view bytes) {
  auto text = messaging::decode<std::string>(bytes);
  return text.starts_with(messaging::doubt_mark)
           ? unknown_outcome(text.substr(1))
           : plain_outcome<event_type::failed>(encode_failure(classes::unpack(std::move(text))));
}

event failed_request_outcome(std::string_view bytes) {
  const auto failure = classes::decode_element<call_failure>(bytes);
  const refusal reason{
    "request_failed",
    "a request to another service has failed"
      + (failure.status != 0 ? " with status " + std::to_string(failure.status) : "")};
  return failure.is_unknown ? unknown_outcome(failure.message)
                            : plain_outcome<event_type::failed>(encode_failure(reason, failure));
}

template <auto ReadOutcome>
reply<> on_outcome(received& x) {
  constexpr size_t address_bytes = sizeof(uint64_t) + sizeof(uint32_t);
  const auto [id, number] =
    messaging::decode<std::pair<uint64_t, uint32_t>>(x.arguments.substr(0, address_bytes));
  auto outcome = ReadOutcome(x.arguments.substr(address_bytes));
  outcome.step = number;
  return id == x.state.id ? x.change.end_step(std::move(outcome)) : reply<>{};
}

/// Adds a message that only Caucus sends. Its handler decodes the arguments.
message_definition& add_internal(classes::definition& kind, const char* signature,
                                 message_definition::untyped_handler handler,
                                 bool is_command = true) {
  static constexpr classes::message_thunks command{.is_command = true};
  static constexpr classes::message_thunks query{};
  kind.messages.push_back({.actor = &kind,
                           .name = signature,
                           .thunks = is_command ? &command : &query,
                           .stored_signature = signature,
                           .run_untyped = handler,
                           .takes_any_bytes = true});
  return kind.messages.back();
}

void add_internal_messages(classes::definition& kind) {
  using enum event_type;
  constexpr auto ignore = if_missing::ignore;
  add_internal(kind, step_succeeded_message, handle<on_outcome<plain_outcome<succeeded>>, ignore>);
  add_internal(kind, step_answered_message, handle<on_outcome<plain_outcome<answered>>, ignore>);
  add_internal(kind, step_timed_out_message, handle<on_outcome<plain_outcome<timed_out>>, ignore>);
  add_internal(kind, messaging::step_refused_message, handle<on_outcome<refused_outcome>, ignore>);
  add_internal(kind, request_failed_message, handle<on_outcome<failed_request_outcome>, ignore>);
  add_internal(kind, parent_cancels_message, handle<on_parent_cancels, ignore>);
  add_internal(kind, expire_message, handle<on_expire, ignore>);
  add_internal(kind, order_message, handle<on_order>);
  add_internal(kind, report_message, handle<on_report>, false);
  add_internal(kind, starter_rule_message, handle<on_starter_rule, if_missing::handle>, false);
  // Results are stored, and only the types of arguments become a part of the recorded layout.
  const auto result_type = kind.messages.front().result;
  add_internal(kind, "@result_type", handle<on_status>, false).arguments = result_type;
}

} // namespace

void begin_definition(classes::builder& made, entry_function create,
                      std::initializer_list<const classes::message_thunks*> messages) {
  constexpr std::array<std::pair<const char*, message_definition::untyped_handler>, 5> handlers{
    {{"run", handle<on_run, if_missing::handle>},
     {"start", handle<on_start, if_missing::handle>},
     {"result", handle<on_result>},
     {"status", handle<on_status>},
     {"cancel", handle<on_cancel>}}};
  made.set_state(classes::thunks_of_state<instance>());
  caucus::kind<instance> state{made};
  instance::define(state);
  made.set_name({});
  made.set_shards(default_shards);
  auto& kind = made.unfinished();
  kind.model.workflow = std::make_shared<program>(program{&kind, create});
  kind.model.make_workflow_module = make_workflow_module;
  for (const auto* types : messages) {
    const auto& [name, handler] = handlers.at(kind.messages.size());
    made.add_message(name, {}, *types);
    kind.messages.back().run_untyped = handler;
  }
  for (const auto waiting : {standard::run, standard::result})
    kind.messages.at(static_cast<size_t>(waiting)).awaited_query = handlers::hash_of("result");
  add_internal_messages(kind);
}

void name_arguments(classes::builder& made, std::initializer_list<std::string_view> names) {
  for (const auto starting : {standard::run, standard::start})
    made.unfinished()
      .messages.at(static_cast<size_t>(starting))
      .argument_names.assign(names.begin(), names.end());
}

size_t add_signal(classes::builder& made, std::string_view name,
                  std::initializer_list<std::string_view> value_name,
                  const classes::message_thunks& types) {
  auto& messages = made.unfinished().messages;
  if (std::ranges::count(messages, name, &message_definition::name) != 0)
    made.note_mistake("has the signal '" + std::string{name}
                      + "', but the workflow has a message with that name already");
  const auto position = made.add_message(name, value_name, types);
  messages.back().run_untyped = handle<on_signal>;
  return position;
}

void allow_starter(classes::builder& made, size_t message) {
  if (message <= static_cast<size_t>(standard::start))
    made.note_mistake(
      "calls allow_starter for run or start, which have no starter yet: use allow_users");
  made.unfinished().messages.at(message).access.open_by_rule().query =
    handlers::hash_of(starter_rule_message);
}

void set_retention(classes::builder& made, std::chrono::nanoseconds time) {
  made.unfinished().model.workflow->retention = time;
}

} // namespace caucus::workflows
