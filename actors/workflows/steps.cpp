// What a workflow's code calls.

#include "actors/classes/request_builder.hpp"
#include "actors/modules/outside_calls/read_answer.hpp"
#include "actors/workflows/execution.hpp"
#include "caucus/detail/classes/calls.hpp"
#include "caucus/effects.hpp"

namespace caucus {

namespace workflows {

namespace {

/// Returns the position of the step that has ended the wait, or throws that step's failure.
size_t wait_or_throw(step_wait wait) {
  execution::current().wait(wait);
  if (!wait.steps.empty() && wait.steps[wait.deciding]->has_failed())
    throw wait.steps[wait.deciding]->failure();
  return wait.deciding;
}

result<std::string> value_from_json(std::string_view json, const classes::value_thunks& type) {
  return json_codec::read_answer(json, [&](json_codec::cursor& cursor, std::string& bytes) {
    classes::json_reader from{cursor};
    classes::writer to{bytes};
    return !type.from_json(from, to, nullptr);
  });
}

result<std::string> value_of(const step_state& step, const event& outcome,
                             const classes::value_thunks& type) {
  if (outcome.type == event_type::answered)
    return value_from_json(outcome.payload, type);
  if (outcome.type == event_type::signal && outcome.label != step.message.content.name)
    return error{errc::malformed, "it came as " + outcome.label};
  classes::reader from{outcome.payload};
  if (auto why = classes::describe_decoding_error(type.copy(&from, nullptr), from); !why.empty())
    return error{errc::malformed, std::move(why)};
  return outcome.payload;
}

step_state make_ask(const std::string& kind, const std::string& to,
                    const classes::message_name& name, const classes::message_thunks& types,
                    std::string arguments) {
  const auto& child = name.actor->model.workflow;
  return {.type = child && !kind.empty() && child->run().thunks->key == types.key ? step_type::child
                                                                                  : step_type::ask,
          .label = shortened(name.signature + " to " + messaging::actor_path(kind, to)),
          .message = {kind, to, {name.signature}},
          .types = {{types.arguments, types.argument_count}},
          .values = std::move(arguments),
          .result_type = types.result != nullptr ? types.result->name() : ""};
}

} // namespace

void wait_for_all(std::span<const step_ptr> awaited) { wait_or_throw({awaited}); }

size_t wait_for_first(std::span<const step_ptr> awaited) {
  if (awaited.empty())
    throw std::logic_error{"first() needs at least one step"};
  return wait_or_throw({.steps = awaited, .needs_all = false});
}

std::optional<refusal> wait_for_failure(const step_ptr& awaited) {
  step_wait wait{{&awaited, 1}};
  execution::current().wait(wait);
  if (!awaited->has_failed())
    return std::nullopt;
  return static_cast<const refusal&>(awaited->failure());
}

void begin_in_order(std::span<const step_ptr> arguments) {
  execution::current().begin_in_order(arguments);
}

std::string read_result(const step_state& step, const classes::value_thunks& type) {
  const auto& [outcome, position] = step.outcome.value();
  auto value = value_of(step, outcome, type);
  if (value)
    return *std::move(value);
  const auto reason =
    "the code can't read the result of " + step.describe() + ": " + value.reason().what;
  execution::current().pause(reason, is_call(step.type) ? position : 0);
  throw std::runtime_error{reason}; // Catching it doesn't end the pause.
}

void add_compensation(const step_ptr& step, task compensation, size_t argument_bytes) {
  execution::current().add_compensation(step, std::move(compensation), argument_bytes);
}

void change_request(step_state& request, classes::request_option which, std::string_view text,
                    std::string_view value) {
  if (request.number != 0 && !execution::current().is_new(request))
    throw std::logic_error{request.describe()
                           + " has been sent: set its options before the next wait()"};
  request_builder::change(*request.request, which, text, value);
}

steps& current_steps() { return execution::current().context(); }

} // namespace workflows

const raw_body steps::no_body{};

const std::string& steps::name() const noexcept { return execution_.self().name; }
const end_user& steps::user() const noexcept { return execution_.self().user; }
uint32_t steps::version() const noexcept { return execution_.self().version; }
uint64_t steps::random() noexcept { return execution_.random(); }

steps::time_point steps::time() const noexcept { return execution_.time(); }

workflows::step_ptr steps::begin_ask(const std::string& to, content message) {
  return execution_.begin(workflows::make_ask(message.name->actor->name, to, *message.name,
                                              *message.types, std::move(message.arguments)));
}

workflows::step_ptr steps::begin_ask(const group_address& to, content message) {
  return execution_.begin(
    workflows::make_ask({}, to.name, *message.name, *message.types, std::move(message.arguments)));
}

workflows::step_ptr steps::begin_request(const classes::request_head& head,
                                         const std::string& request_name, raw_body body,
                                         const classes::value_thunks* const* type) {
  auto made = request_builder::make(head, {std::move(body.content_type), {}});
  const std::string destination{head.destination};
  auto label = workflows::shortened(made.method + " " + made.target + " to " + destination);
  return execution_.begin(
    {.type = workflows::step_type::request,
     .label = std::move(label),
     .message = {std::string{messaging::outside_kind}, destination, {request_name}},
     .request = std::make_unique<messaging::stored_request>(std::move(made)),
     .types = {{type, type != nullptr ? 1U : 0U}},
     .values = std::move(body.bytes)});
}

workflows::step_ptr steps::begin_wait(const classes::message_name* awaited,
                                      std::chrono::nanoseconds due, bool is_delay) {
  if (awaited == nullptr)
    return execution_.begin({.label = "sleep", .due_ns = due.count(), .is_delay = is_delay});
  if (awaited->actor != execution_.code().kind)
    throw std::logic_error{"the signal " + awaited->signature + " belongs to the workflow '"
                           + awaited->actor->name + "'"};
  return execution_.begin({.type = workflows::step_type::signal,
                           .label = workflows::signal_label(awaited->signature),
                           .message = {.content = {awaited->signature}},
                           .due_ns = due.count(),
                           .is_delay = is_delay});
}

} // namespace caucus
