#include "actors/group/execution_monitor.hpp"

#include "base/rng.hpp"

namespace caucus {

namespace {

/// A mark costs a write, so it covers this many entries unless one of them is suspected.
constexpr uint64_t entries_per_mark = 256;
/// One crash may have had another cause, such as a kill or another group's handler.
constexpr uint32_t crashes_max = 2;

trace_sample sample_of(index_t index, int64_t wall_ns, const machine_trace& trace) {
  return {index.value(), static_cast<uint32_t>(rng::mix(static_cast<uint64_t>(wall_ns))),
          static_cast<uint32_t>(trace.hash)};
}

} // namespace

execution_monitor::execution_monitor(setup how, const std::string& group, state_machine& machine,
                                     index_t replay_until)
  : machine_{dynamic_cast<traced_machine*>(&machine)},
    replay_until_{replay_until},
    how_{std::move(how)},
    group_{group},
    before_{how_.progress ? how_.progress->find(how_.group_id) : machine_progress{}} {
  if (const auto accepted =
        how_.progress ? how_.progress->take_accepted(how_.group_id) : std::nullopt) {
    before_ = *accepted;
    is_difference_accepted_ = true;
  }
  if (before_.finished_index > replay_until.value()) // The log was replaced.
    before_.finished_index = 0;
  awaits_check_ = before_.finished_index != 0;
  if (machine_ == nullptr || !how_.record)
    return;
  machine_->set_guard(this);
  how_.record->note_finished(before_.finished_index);
}

void execution_monitor::before_command(index_t index, int64_t wall_ns,
                                       const shared_bytes& command) {
  call_ = {index.value(), wall_ns};
  if (how_.record && how_.record->has_skips())
    skips_ = how_.record->skips_of(call_.index, wall_ns);
  for (const auto& [call, step] : skips_)
    if (step == skips::skip_step::promise)
      throw replay_refused{"an operator has begun to skip entry " + std::to_string(call.index)
                           + "; run caucus skip again"};
  if (index <= replay_until_ && how_.progress)
    mark(index.value(), command);
}

bool execution_monitor::begin_call(uint64_t position) {
  call_.position = position;
  if (skips_.contains(call_))
    return false;
  how_.record->begin_call(call_);
  return true;
}

void execution_monitor::after_command() {
  if (how_.record && !how_.record->finish_entry(call_.index, call_.time_ns, skips_))
    throw replay_refused{"an operator has begun to skip entry " + std::to_string(call_.index)
                         + " while it was being executed; run caucus skip again"};
  skips_.clear();
}

void execution_monitor::mark(uint64_t index, const shared_bytes& command) {
  const bool is_suspected =
    index == before_.fatal_index
    || (index >= before_.running_first && index <= before_.running_last)
    || (index > before_.finished_index && index + entries_per_mark > replay_until_.value());
  if (!is_suspected && index <= marked_until_)
    return;
  if (index == before_.fatal_index && before_.crashes != 0)
    report_crashes(index, command);
  marked_until_ = is_suspected ? index : index + entries_per_mark;
  how_.progress->update(how_.group_id, [&](machine_progress& x) {
    x.running_first = index;
    x.running_last = marked_until_;
  });
}

void execution_monitor::report_crashes(uint64_t index, const shared_bytes& command) const {
  const auto fatal = how_.record ? how_.record->unfinished_call() : skips::handler_call{};
  const auto position = fatal.index == index ? fatal.position : 0;
  const auto content = machine_ != nullptr ? machine_->describe_call(command, position) : "";
  const auto entry =
    "entry " + std::to_string(index) + (content.empty() ? "" : " (" + content + ")");
  const auto* skip_advice = how_.record ? "run caucus skip, " : "";
  if (was_executed(index_t{index}))
    skip_advice = "an earlier process has finished that entry, so don't skip it; ";
  if (before_.crashes >= crashes_max + skips_.size()) // Each skip earns one more attempt.
    throw replay_refused{"the process has repeatedly ended while it executed " + entry + "; "
                         + skip_advice
                         + "start a corrected program, or try again with --accept-change="
                         + how_.progress->retry_code() + " (see docs/how-to/repair-a-group.md)"};
  if (!skips_.empty())
    return;
  how_.log_error(
    "group=" + group_ + " event=ended_in_handler reason=\"the last process ended while it executed "
    + entry + R"(" action="none: if that happens again, the node starts without this group")");
  if (how_.pause) // Another thread writes the line, and the process is likely to end now.
    how_.pause(std::chrono::milliseconds{200});
}

void execution_monitor::report_difference(uint64_t index) const {
  const auto reason =
    "the replay up to entry " + std::to_string(index) + " ends in another state than before";
  if (!is_difference_accepted_)
    throw replay_refused{reason
                         + "; if a handler has changed, start the previous program; if one isn't "
                           "deterministic, restore a backup, or accept the new states of all "
                           "groups on this node at the next start with --accept-change="
                         + how_.progress->replay_code()};
  how_.log_error("group=" + group_ + " event=change_accepted reason=\"" + reason
                 + R"(" action="none: --accept-change allows it")");
}

void execution_monitor::after_entry(index_t index, int64_t wall_ns) {
  if (marked_until_ != 0 && index.value() == before_.fatal_index)
    how_.progress->update(how_.group_id,
                          [](machine_progress& x) { x.fatal_index = x.crashes = 0; });
  if (index == replay_until_) // Later entries aren't marked.
    after_batch();
  if (awaits_check_ && index.value() < before_.finished_index)
    return;
  const bool is_checked = std::exchange(awaits_check_, false);
  const auto* trace = current_trace();
  if (trace == nullptr)
    return;
  const auto sample = sample_of(index, wall_ns, *trace);
  if (is_checked && trace->is_comparable && sample.stamp == before_.finished_stamp
      && sample.hash != before_.finished_hash)
    report_difference(sample.index);
  if (!published_) {
    published_ = how_.traces->add(group_, how_.group_id);
    if (how_.record)
      how_.record->persist();
  }
  published_->needs_snapshot.store(machine_->wants_final_snapshot(), std::memory_order_relaxed);
  published_->is_comparable.store(trace->is_comparable, std::memory_order_relaxed);
  if (!trace->is_comparable)
    return;
  published_->add(sample);
  how_.traces->note_change(published_);
}

void execution_monitor::after_batch() {
  if (std::exchange(marked_until_, 0) != 0)
    how_.progress->update(how_.group_id,
                          [](machine_progress& x) { x.running_first = x.running_last = 0; });
}

void execution_monitor::after_restore(index_t index, int64_t wall_ns) {
  awaits_check_ = awaits_check_ && index.value() < before_.finished_index;
  if (published_)
    published_->clear();
  if (how_.record)
    how_.record->note_finished(index.value());
  after_entry(index, wall_ns);
}

void execution_monitor::close() {
  if (published_)
    how_.traces->remove(published_);
}

} // namespace caucus
