// Another part of machine_host: it copies a shard's outcomes, and runs its commands and queries so
// that a late handler keeps only its thread (ADRs 0079 and 0080).

#include "actors/group/machine_host.hpp"
#include "actors/workers/wake_bundle.hpp"

namespace caucus {

namespace {

/// Outcomes and answers wait no longer for later calls, nor do committed entries.
constexpr std::chrono::milliseconds calls_time_max{1};
constexpr size_t calls_at_once_max = 512;

} // namespace

void machine_host::connect_shard() {
  watch_->connect({.resume = [this] { schedule(); },
                   .hold_node = how_.hold_node,
                   .now_ns =
                     [&time = clock()] {
                       return std::chrono::nanoseconds{time.now().time_since_epoch()}.count();
                     }});
  calls_ =
    std::make_unique<shard_calls>(outcomes::shard_leader{*shard_, sessions_, how_.entry_bytes_max});
}

outcome machine_host::copy(const raft::entry& next, const outcomes::outcome_entry& logged) {
  const bool counts = logged.predecessor == shard_->predecessor();
  if (!counts) {
    calls_->leader.on_committed(logged.id, false);
    return pass_over();
  }
  executing_ = next.id.index;
  auto copied = shard_->copy(context_of(next), logged);
  executing_.reset();
  calls_->leader.on_committed(logged.id, true);
  has_changed_over_.store(true, std::memory_order_relaxed);
  if (calls_->difference.empty())
    calls_->difference = copied.difference;
  calls_->wants_snapshot |= copied.ends_replays;
  return record(next, std::move(copied.reply));
}

outcome machine_host::pass_over() {
  sessions_.pass();
  return failed_outcome(errc::proposal_dropped,
                        "the shard's state has changed before the command's outcome was committed");
}

void machine_host::after_shard_entries() {
  begin_saving();
  if (!calls_->difference.empty()) {
    send(how_.replica, group_compared{applied_, calls_->difference, true});
    calls_->leader.stop();
  } else if (std::exchange(calls_->wants_snapshot, false) || shard_->has_shrunk()) {
    send(how_.replica, group_make_snapshot{applied_});
  }
  send_outcomes();
}

void machine_host::send_outcomes() {
  if (auto made = calls_->leader.take_outcomes(); !made.empty())
    send(how_.replica,
         group_outcomes{std::make_shared<std::vector<leader_outcome>>(std::move(made))});
}

bool machine_host::note_calls() {
  const bool has_calls =
    calls_ && (!calls_->questions.empty() || (!fault_ && calls_->leader.is_ready()));
  has_calls_.store(has_calls, std::memory_order_relaxed);
  return has_calls;
}

void machine_host::begin_turn() {
  watch_->is_armed = false;
  if (!watch_->take_detachment())
    return;
  if (std::exchange(calls_->is_running_command, false))
    calls_->leader.drop_draft();
  how_.place->is_at_work = false;
  send_outcomes();
}

bool machine_host::run_calls() {
  try {
    watch_->is_armed = true;
    answer_questions();
    guarded([this] { paced([this] { run_commands(); }); });
    watch_->is_armed = false;
    send_outcomes();
    return true;
  } catch (const outcomes::run_abandoned&) {
    return false;
  }
}

void machine_host::answer_questions() {
  auto& questions = calls_->questions;
  if (questions.empty())
    return;
  const at_work now{*how_.place};
  auto* wakes = worker::answered();

  paced([&] {
    for (auto count = questions.size(); count > 0; --count) {
      const auto asked = questions.front().payload; // A late handler outlasts the question.
      watch_->query_floor = questions.front().floor;
      watch_->late_index.reset();
      auto result = answer(asked);
      if (is_deferral(result))
        result.index = questions.front().floor.value();
      else if (watch_->late_index)
        result.index = watch_->late_index->value();
      questions.front().who.answer(std::move(result), wakes);
      questions.pop_front();
      if (wakes)
        wakes->hand_over_if_late();
    }
  });
  drop_copies_later();
}

void machine_host::drop_copies_later() {
  // The tool merges the shards' pages, so it may first read a large actor of another shard.
  constexpr std::chrono::hours unused_time_min{1};
  if (shard_->has_copies() && !std::exchange(calls_->will_drop_copies, true))
    delayed_send(this, unused_time_min, machine_drop_copies{});
}

void machine_host::on_drop_copies() {
  calls_->will_drop_copies = false;
  shard_->drop_unused_copies();
  drop_copies_later();
}

void machine_host::run_commands() {
  if (!calls_->leader.is_ready())
    return;
  const auto began = clock().now();
  size_t count = 0;
  calls_->is_running_command = true;
  do {
    how_.place->count_call();
    calls_->leader.run_next();
  } while (++count < calls_at_once_max && calls_->leader.is_ready()
           && clock().now() - began < calls_time_max);
  calls_->is_running_command = false;
  speed_.note(clock().now() - began, count);
}

} // namespace caucus
