#include "actors/workflows/transition.hpp"

#include "actors/call/visitor.hpp"
#include "actors/call/written_error.hpp"

namespace caucus::workflows {

namespace {

// These numbers decide what commands do, so changing one needs a feature level.
constexpr uint32_t signals_max = 10'000;
constexpr size_t waiters_max = 100;
constexpr size_t waiter_bytes_max = size_t{16} << 10;

/// An answer has all that the service has sent, of which the program may read little. With an
/// operator's note, it fits into an element of the journal.
constexpr size_t answer_bytes_max = size_t{254} << 10;

size_t result_bytes_max(const instance& state, const open_step& ended, const event& outcome) {
  if (outcome.type != event_type::answered || ended.type != step_type::request)
    return payload_bytes_max;
  const auto record = messaging::decode<step_record>(state.journal.at(ended.began_event).payload);
  return messaging::request_in(record.message).addition ? answer_bytes_max : payload_bytes_max;
}

/// Why the function can't go on with this outcome; empty if it can.
std::string doubt_about(const instance& state, const open_step& ended, const event& outcome) {
  if (const auto bytes = outcome.payload.size(); bytes > payload_bytes_max)
    if (const auto bytes_max = result_bytes_max(state, ended, outcome); bytes > bytes_max)
      return describe_oversize("it has succeeded, but its result", bytes, bytes_max);
  if (outcome.type != event_type::failed)
    return {};
  const auto failure = decode_failure(outcome.payload);
  if (ended.type == step_type::child
      && (failure.code == compensation_failed_code || failure.code == erased_code))
    return "it may have left effects: " + failure.message;
  return ended.was_unknown
           ? "the retry has failed, which says nothing about the first attempt: " + failure.message
           : "";
}

refusal has_ended() { return {"workflow_ended", "the workflow's function has ended", 409}; }
refusal wrong_order(std::string why) { return {"wrong_status", std::move(why), 409}; }

} // namespace

uint64_t transition::append(event next) {
  next.time_ns = out_.time().time_since_epoch() / std::chrono::nanoseconds{1};
  state_.journal.push_back(next);
  state_.journal_bytes += next.bytes();
  if (next.is_input()) {
    state_.inputs_end = state_.journal.size();
    state_.needs_decision = true;
  }
  return state_.journal.size() - 1;
}

void transition::update_status() {
  const bool is_paused = state_.pause.is_on() || state_.find_unknown_step() != nullptr;
  state_.status = is_paused ? status_code::paused : state_.phase;
  if (is_paused || state_.is_finished() || !state_.needs_decision)
    state_.queued_at = 0;
  else if (state_.queued_at == 0)
    state_.queued_at = out_.index();
}

void transition::decide_again() {
  state_.must_read = state_.journal.size();
  state_.needs_decision = true;
  if (state_.pause.cause == pause_cause::code)
    state_.pause = {};
}

reply<> transition::start(event started, const end_user& sender, std::string parent) {
  if (started.payload.size() > payload_bytes_max)
    return refusal{"too_large", describe_oversize("the list of arguments", started.payload.size()),
                   413};
  state_.id = out_.random();
  if (out_.sender() != nullptr && out_.sender()->is_seeded)
    started.step = repeatable_id_mark;
  state_.version = out_.version();
  state_.starter = sender.subject;
  state_.user = sender.is_trusted ? "" : messaging::encode(sender);
  state_.parent = std::move(parent);
  append(std::move(started));
  return {};
}

reply<> transition::add_waiter(const messaging::envelope& asked) {
  const auto& message = asked.message;
  if (state_.is_finished() || (message.on_result.name.empty() && message.on_error.name.empty()))
    return {};
  const auto waiter = messaging::encode(handlers::addressed_message{
    asked.sender_kind, asked.sender_name, {}, message.on_result, message.on_error});
  if (waiter.size() > waiter_bytes_max)
    return refusal{"too_large",
                   "the continuations that wait for a workflow have at most "
                     + std::to_string(waiter_bytes_max) + " bytes",
                   413};
  if (state_.waiters.size() >= waiters_max)
    return refusal{"too_many_waiters",
                   std::to_string(waiters_max) + " actors are waiting for this workflow already",
                   409};
  state_.waiters.push_back(waiter);
  return {};
}

void transition::answer_waiters(const reply<std::string>& answer) {
  const auto* failure = answer.refused();
  for (const auto& stored : state_.waiters.first(waiters_max)) {
    auto waiter = messaging::decode<handlers::addressed_message>(stored);
    auto& next = failure != nullptr ? waiter.on_error : waiter.on_result;
    next.arguments += failure != nullptr ? messaging::encode(failure_argument(next.name, *failure))
                                         : answer.value();
    if (!next.name.empty())
      out_.messages().push_back({std::move(waiter.kind), std::move(waiter.name), std::move(next)});
  }
  state_.waiters.clear();
}

reply<> transition::signal(event arrived) {
  // A compensation can wait for one, too.
  if (state_.phase != status_code::running
      && std::ranges::count(state_.open_steps, step_type::signal, &open_step::type) == 0)
    return has_ended();
  if (arrived.payload.size() > payload_bytes_max)
    return refusal{"too_large", describe_oversize("the signal", arrived.payload.size()), 413};
  if (++state_.signals > signals_max || state_.journal_bytes > journal_bytes_max / 2)
    return refusal{"too_many_signals", "this workflow's journal has no room for further signals",
                   409};
  append(std::move(arrived));
  return {};
}

reply<> transition::cancel() {
  if (state_.phase != status_code::running)
    return state_.journal.at(state_.outcome_event).type == event_type::cancelled ? reply<>{}
                                                                                 : has_ended();
  if (!std::exchange(state_.is_cancel_requested, true)) {
    append({event_type::cancel_requested});
    decide_again();
  }
  return {};
}

open_step* transition::find_step(uint32_t number) {
  const auto found = std::ranges::find(state_.open_steps, number, &open_step::number);
  return found != state_.open_steps.end() ? &*found : nullptr;
}

void transition::close_step(open_step& which) {
  if (which.timer != 0)
    out_.cancel(which.timer);
  state_.open_steps.erase(state_.open_steps.begin() + (&which - state_.open_steps.data()));
}

reply<> transition::end_step(event outcome) {
  auto* ended = find_step(outcome.step);
  // The two refusals become dead letters, so that somebody sees them.
  if (ended == nullptr)
    return refusal{"step_settled",
                   "step " + std::to_string(outcome.step) + " has an outcome already"};
  if (const auto doubt = doubt_about(state_, *ended, outcome); !doubt.empty())
    outcome = {event_type::note, outcome.step, doubt};
  if (outcome.type != event_type::note) {
    close_step(*ended);
    append(std::move(outcome));
  } else if (state_.is_finished()) {
    return refusal{"step_unknown", "step " + std::to_string(outcome.step)
                                     + " of a finished workflow: " + outcome.label};
  } else {
    ended->unknown_event = append(std::move(outcome));
    ended->was_unknown = true;
  }
  return {};
}

void transition::begin_step(open_step& which, step_record record) {
  const auto address = messaging::encode(state_.id, which.number);
  const bool is_request = record.type == step_type::request;
  if (record.due_ns != messaging::never_ns)
    which.timer = out_.add_encoded(effect::kind::after, {}, record.due_time(out_.time()),
                                   {step_timed_out_message, address});
  if (record.message.content.name.empty())
    return;
  if (record.type == step_type::child)
    which.child = {record.message.kind, record.message.name};
  record.message.on_result = {is_request ? step_answered_message : step_succeeded_message, address};
  record.message.on_error = {is_request ? request_failed_message : messaging::step_refused_message,
                             address};
  out_.messages().push_back(std::move(record.message));
}

void transition::cancel_children() {
  for (const auto& one : state_.open_steps)
    if (one.type == step_type::child)
      out_.messages().push_back({one.child.first, one.child.second, {parent_cancels_message}});
}

void transition::retire() {
  const auto outcome = state_.journal.at(state_.outcome_event).type;
  state_.phase = outcome == event_type::completed   ? status_code::completed
                 : outcome == event_type::cancelled ? status_code::cancelled
                                                    : status_code::failed;
  out_.add_encoded(effect::kind::after, {},
                   handlers::due_time(out_.time(), std::chrono::nanoseconds{state_.retention_ns}),
                   {expire_message});
}

void transition::finish() {
  if (state_.failed_compensations != 0)
    state_.phase = status_code::compensation_failed;
  else
    retire();
  for (auto i = state_.open_steps.size(); i-- > 0;)
    if (!is_call(state_.open_steps[i].type))
      close_step(state_.open_steps[i]);
  if (!state_.waiters.empty())
    answer_waiters(state_.result());
}

void transition::apply_event(event next) {
  switch (next.type) {
    case event_type::began: {
      auto record = messaging::decode<step_record>(next.payload);
      state_.open_steps.push_back({next.step, record.type, state_.journal.size()});
      append(std::move(next));
      return begin_step(state_.open_steps.back(), std::move(record));
    }
    case event_type::failed:
    case event_type::withdrawn: // A wait may have timed out meanwhile.
      return static_cast<void>(end_step(std::move(next)));
    case event_type::completed: state_.outcome_event = append(std::move(next)); return finish();
    case event_type::aborted:
    case event_type::cancelled:
      state_.outcome_event = append(std::move(next));
      state_.phase = status_code::compensating;
      return cancel_children();
    case event_type::compensation_failed:
      append(std::move(next));
      ++state_.failed_compensations;
      return;
    case event_type::compensated: append(std::move(next)); return finish();
    default: throw std::logic_error{"a decision has an event that no leader makes"};
  }
}

reply<> transition::apply(decision made) {
  // Later inputs don't make it outdated, because they can only add to what the function has asked
  // for.
  if (made.id != state_.id || made.events_read < state_.must_read || state_.is_finished()
      || state_.pause.cause == pause_cause::fault || state_.find_unknown_step() != nullptr)
    return refusal{"outdated"};
  state_.pause = std::move(made.pause);
  state_.retention_ns = made.retention_ns;
  const auto length = state_.journal.size();
  for (auto& next : made.events)
    apply_event(std::move(next));
  state_.must_read = state_.journal.size() != length ? state_.journal.size() : made.events_read;
  state_.needs_decision = made.has_more || state_.inputs_end > made.events_read;
  state_.queued_at = 0; // Other workflows come first.
  return {};
}

reply<> transition::replace_result(uint64_t position, event outcome, const order& given) {
  if (given.action == order_action::retry
      || (given.action == order_action::fail && !given.is_forced))
    return wrong_order("this step has succeeded, and only its result is unreadable; use --succeed, "
                       "or undo it by hand and use --fail --force");
  const auto replaced = state_.journal.at(position);
  append(
    {event_type::note, given.step,
     "its result was replaced"
       + (replaced.type == event_type::answered ? "; it was " + shortened(replaced.payload) : ""),
     replaced.payload});
  outcome.time_ns = replaced.time_ns;
  state_.journal.set(position, outcome);
  state_.replaced_event = position;
  ++state_.revision;
  return {};
}

reply<> transition::settle_step(const order& given) {
  const bool has_failed = given.action == order_action::fail;
  if (given.result.size() > payload_bytes_max)
    return refusal{"too_large", describe_oversize("the result", given.result.size()), 413};
  event outcome{has_failed ? event_type::failed : event_type::answered,
                given.step,
                {},
                has_failed ? encode_failure(
                  {"failed_by_operator", "an operator has declared that a step has failed"})
                           : given.result};
  for (const auto position : {state_.pause.unreadable_event, state_.replaced_event})
    if (state_.pause.is_on() && position != 0 && state_.journal.at(position).step == given.step)
      return replace_result(position, std::move(outcome), given);
  auto* open = find_step(given.step);
  if (open == nullptr || !is_call(open->type) || state_.is_finished())
    return wrong_order("the workflow isn't waiting for a message or a request with this number");
  if (open->unknown_event == 0 && !given.is_forced)
    return wrong_order("this step is under way, and may still be executed; if its answer is lost "
                       "for good, add --force");
  open->unknown_event = 0;
  open->was_unknown = given.action == order_action::retry;
  if (given.action != order_action::retry)
    return end_step(std::move(outcome));
  if (open->type != step_type::request && !given.is_forced)
    return wrong_order("the receiver could execute this message a second time if it has got the "
                       "first; look at it, and add --force");
  begin_step(*open, messaging::decode<step_record>(state_.journal.at(open->began_event).payload));
  return {};
}

reply<> transition::obey(const order& given) {
  append(
    {event_type::note, given.step,
     "an operator has chosen: " + std::string{action_names.at(static_cast<size_t>(given.action))}});
  if (given.action == order_action::cancel)
    return cancel();
  if (given.concerns_step()) {
    if (auto settled = settle_step(given); settled.refused() != nullptr)
      return settled;
  } else if (state_.status
             != (given.action == order_action::resume ? status_code::paused
                                                      : status_code::compensation_failed)) {
    return wrong_order("the workflow's status is " + state_.status_name());
  } else if (given.action == order_action::dismiss) {
    retire();
  } else if (const auto* unknown = state_.find_unknown_step()) {
    return wrong_order("say what has become of the open step: --step "
                       + std::to_string(unknown->number) + " with --retry, --fail or --succeed");
  } else {
    state_.pause = {};
  }
  decide_again();
  return {};
}

} // namespace caucus::workflows
