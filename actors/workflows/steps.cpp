// What a workflow's code calls.

#include "actors/classes/request_builder.hpp"
#include "actors/replicated/machine/read_answer.hpp"
#include "actors/workflows/execution.hpp"
#include "caucus/detail/classes/calls.hpp"
#include "caucus/effects.hpp"

namespace caucus {

namespace workflows {

namespace {

thread_local void* newest_frame = nullptr;

messaging::stored_request& unsent_request(step_state& step) {
  if (step.number != 0 && !execution::current().is_new(step))
    throw std::logic_error{step.describe()
                           + " has been sent: set its key and headers before the next co_await"};
  return *step.request;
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

step_wait::step_wait(std::vector<step_ptr> awaited, bool waits_for_all)
  : steps{std::move(awaited)}, needs_all{waits_for_all} {
  if (steps.empty() && !needs_all)
    throw std::logic_error{"first() needs at least one step"};
}

bool step_wait::await_ready() {
  auto& running_now = execution::current();
  for (const auto& step : steps)
    running_now.observe(step);
  return running_now.is_over(*this);
}

void step_wait::await_suspend(std::coroutine_handle<> /*waiting*/) {
  execution::current().suspend(*this);
}

size_t step_wait::await_resume() const {
  if (!steps.empty() && steps[deciding]->has_failed())
    throw steps[deciding]->failure();
  return deciding;
}

void enter(const frame& callee) {
  if (!callee.handle() || callee.handle().done())
    throw std::logic_error{"a caucus::workflow can be awaited only once"};
  execution::current().enter(callee.handle());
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

void add_compensation(const step_ptr& step, frame compensation, size_t argument_bytes) {
  execution::current().add_compensation(step, std::move(compensation), argument_bytes);
}

void set_key(step_state& request, std::string_view key) {
  request_builder::set_key(unsent_request(request), key);
}

void add_header(step_state& request, std::string name, std::string value) {
  request_builder::add_header(unsent_request(request), std::move(name), std::move(value));
}

steps& current_steps() { return execution::current().context(); }

void* allocate_frame(size_t bytes) { return newest_frame = ::operator new(bytes); }

void check_frame(std::coroutine_handle<> created) {
  if (created.address() == newest_frame)
    return;
  constexpr auto reason = "g++ before 12.3 miscompiles a function that has co_await in a condition "
                          "and no variable: put the result into a variable";
  execution::current().pause(reason);
  throw std::logic_error{reason};
}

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
