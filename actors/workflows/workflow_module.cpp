#include "actors/workflows/workflow_module.hpp"

#include "actors/call/written_error.hpp"
#include "actors/data/actor_records.hpp"
#include "actors/json/text_sink.hpp"
#include "actors/workflows/transition.hpp"

namespace caucus::workflows {

namespace {

/// With so many workflows in its queue, a shard takes no new ones from outside.
constexpr uint64_t queued_workflows_max = 10'000;

std::string name_of_former_id(std::string_view actor) {
  return std::string{"workflow/"}.append(actor);
}

void run_decision(void* state, effects& out, std::string_view arguments, std::string& result) {
  transition change{*static_cast<instance*>(state), out};
  if (!out.exists() || change.apply(messaging::decode<decision>(arguments)).refused() != nullptr)
    return classes::write_refusal({"outdated"}, result);
  change.update_status();
  result.push_back(0);
}

void run_erasure(void* state, effects& out, std::string_view /*arguments*/, std::string& result) {
  transition{*static_cast<instance*>(state), out}.answer_waiters(
    refusal{erased_code, "an operator has erased the workflow, without its compensations", 409});
  out.erase();
  result.push_back(0);
}

} // namespace

void workflow_module::declare(modules::command_table& table) {
  table.add_key_spaces({key_spaces::workflow_list});
  table.add_command<decision_list>(commands::decide, [this](const decision_list& all) {
    if (context_.now.term.value() != leading_term_)
      functions_.reset();
    for (const auto& [actor, encoded] : all)
      apply_decision(actor, encoded);
  });
  table.add_command<std::string>(commands::note_attempt,
                                 [this](const std::string& key) { note_attempt(key); });
}

void workflow_module::declare_copies(modules::copy_table& table) {
  table.watch(key_spaces::workflow_list, [this](auto key, const auto& before, const auto& after) {
    if (before.has_value() != after.has_value())
      count(key, after.has_value());
  });
  table.watch(key_spaces::actor, [this](auto, const auto&, const auto& after) {
    if (context_.now.term.value() != leading_term_)
      functions_.reset();
    else if (const auto pause = summary::of(after).pause;
             pause.cause == pause_cause::code && pause.leader_stamp != leader_stamp())
      plan_retries();
  });
}

uint64_t workflow_module::seed_for(const modules::invocation& x) const {
  const auto hash = modules::salted_hash(
    context_, messaging::encode(context_.path_of(x.actor), std::string{x.arguments},
                                former_ids_.find(name_of_former_id(x.actor))));
  return messaging::number_in_key(hash, 0) | 1;
}

result<std::string> workflow_module::execute(const modules::invocation& x) {
  const bool is_new = !states_.stored_state(x.actor);
  if (x.is_from_outside && is_new && (queued_ >= queued_workflows_max || all_.has_full_queue()))
    return error{errc::machine_busy,
                 "too many workflows are waiting for their next steps; try again later"};
  auto seeded = x;
  seeded.seed = is_new && context_.draft ? seed_for(x) : 0;
  auto answer = states_.execute(seeded);
  if (!answer || answer->front() != 0 || x.row->awaited_query == 0)
    return answer;
  return states_.evaluate({.row = context_.program.find(x.row->awaited_query), .actor = x.actor});
}

result<void> workflow_module::erase(const std::string& actor) {
  static const handler_row row{.name = "the erasure", .is_command = true, .run = run_erasure};
  const auto erased = states_.execute({.row = &row, .actor = actor});
  return erased ? result<void>{} : erased.reason();
}

result<void> workflow_module::check_resume(const std::string& actor) const {
  if (!pauses_.parks(actor))
    return error{
      errc::rejected_by_machine,
      "caucus pause hasn't paused this actor; a workflow has 'caucus workflow KIND/NAME --resume'"};
  return {};
}

void workflow_module::apply_decision(const std::string& actor, std::string_view encoded) {
  static const handler_row row{.name = "the decision", .is_command = true, .run = run_decision};
  const auto answer = states_.execute({.row = &row, .arguments = encoded, .actor = actor});
  if (answer && answer->front() == 0)
    return;
  const auto failure =
    answer ? read_written_error(answer->substr(1)).reason : refusal{{}, answer.reason().what};
  if (failure.code.empty()) { // Otherwise the leader would propose it again and again.
    const auto pause = messaging::encode(pause_for_fault(actor, failure.message));
    static_cast<void>(states_.execute({.row = &row, .arguments = pause, .actor = actor}));
  }
}

decision workflow_module::pause_for_fault(const std::string& actor, std::string_view reason) const {
  const auto state = load_instance(states_.stored_state(actor));
  return {.id = state->id,
          .events_read = state->journal.size(),
          .pause = {pause_cause::fault, shortened(reason)}};
}

void workflow_module::note_attempt(const std::string& key) {
  const auto stored = context_.records.find(key);
  if (!stored)
    return;
  if (const auto before = messaging::decode<queue_entry>(*stored);
      before.term != context_.now.term.value())
    context_.records.replace(
      key, stored, messaging::encode(queue_entry{context_.now.term.value(), before.attempts + 1}));
}

std::string workflow_module::prefix_of(list which) {
  return messaging::make_key(key_spaces::workflow_list) + static_cast<char>(which);
}

std::string workflow_module::key_of(std::string_view actor, const summary& state) {
  if (state.queued_at != 0)
    return messaging::with_number(prefix_of(list::queued), state.queued_at).append(actor);
  if (state.status != status_code::paused && state.status != status_code::compensation_failed)
    return {};
  return prefix_of(state.pause.cause == pause_cause::code ? list::paused_for_code
                                                          : list::needs_operator)
    .append(actor);
}

void workflow_module::count(std::string_view key, bool is_added) {
  auto& number = key[1] == static_cast<char>(list::queued) ? queued_ : troubled_;
  number = is_added ? number + 1 : number - 1;
}

void workflow_module::prepare(modules::change_set& change) {
  if (!change.has_new_state)
    return;
  const auto actor = change.call.actor;
  const auto& after = change.after;
  if (context_.draft && !after)
    former_ids_.keep(name_of_former_id(actor), load_instance(change.before)->id);
  const auto was = summary::of(change.before);
  const auto now = summary::of(after);
  const auto old_key = key_of(actor, was);
  const auto new_key = key_of(actor, now);
  auto& records = context_.records;
  if (old_key != new_key && !old_key.empty()) {
    records.replace(old_key, records.find(old_key), {});
    count(old_key, false);
  }
  if (old_key != new_key && !new_key.empty() && after) {
    records.replace(new_key, {}, messaging::encode(queue_entry{context_.now.term.value()}));
    count(new_key, true);
    if (!context_.draft && now.pause.cause == pause_cause::code
        && now.pause.leader_stamp != leader_stamp())
      plan_retries();
    if (now.queued_at != 0)
      context_.announce(0);
    else
      report_trouble(actor, *after);
  }
  change.keeps_index_keys = was.status == now.status;
}

void workflow_module::report_trouble(std::string_view actor, const std::string& stored) {
  if (!context_.take_turn_to_warn(next_trouble_line_ns_))
    return;
  const auto state = load_instance(stored);
  const auto reason = state->is_finished()   ? "a compensation has failed"
                      : state->pause.is_on() ? state->pause.reason
                                             : "the outcome of a step is unknown";
  context_.warn("event=workflow_needs_attention workflow="
                + json_codec::quoted(context_.path_of(actor))
                + " reason=" + json_codec::quoted(reason) + R"( action="see caucus workflow")");
}

void workflow_module::plan_retries() {
  next_retry_ = prefix_of(list::paused_for_code);
  context_.announce(0);
}

void workflow_module::on_restore() {
  functions_.reset();
  queued_ = troubled_ = 0;
  context_.records.scan_prefix(messaging::make_key(key_spaces::workflow_list),
                               [this](auto key, auto) {
                                 count(key, true);
                                 return true;
                               });
}

std::unique_ptr<modules::command_target> make_workflow_module(modules::machine_context& context,
                                                              const modules::module_list& all,
                                                              modules::named_states& states,
                                                              const modules::pauses& paused) {
  return std::make_unique<workflow_module>(context, all, states, paused);
}

} // namespace caucus::workflows
