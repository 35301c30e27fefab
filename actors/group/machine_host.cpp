#include "actors/group/machine_host.hpp"

#include "actors/workers/running.hpp"
#include "actors/workers/thrown.hpp"
#include "actors/workers/wake_bundle.hpp"
#include "caucus/detail/handler_table.hpp"
#include "persistence/records/compressed_command.hpp"

#include <caf/send.hpp>
#include <nlohmann/json.hpp>

namespace caucus {

machine_host::machine_host(caf::actor_config& cfg, spelling::run_queue* home, setup how)
  : on_worker{cfg, home},
    how_{std::move(how)},
    kept_{how_.machine->applied_index()},
    sessions_{kept_ ? raft::session_table::replies::may_be_lost
                    : raft::session_table::replies::kept} {
  if (shard_ != nullptr)
    connect_shard();
}

machine_actor::behavior_type machine_host::make_behavior() {
  set_down_handler([this](caf::down_msg& down) { listeners_.remove(down.source); });
  const auto wake = [self = address()] {
    if (const auto host = caf::actor_cast<machine_actor>(self))
      caf::anon_send(host, machine_release_memory{});
  };
  if (traced_ != nullptr)
    traced_->set_memory_waker(wake);
  if (how_.slot && records_ != nullptr)
    how_.slot->set_waker(wake);
  return shared_behavior();
}

machine_actor::behavior_type machine_host::shared_behavior() {
  using self = running<machine_host>;
  static const machine_actor::behavior_type shared{
    [](machine_apply& batch) { self::actor().on_apply(*batch.work); },
    [](machine_query& asked) { self::actor().on_query(asked); },
    [](machine_status& asked) { self::actor().guarded([&] { self::actor().tell_status(asked); }); },
    [](machine_take_view asked) { self::actor().on_take_view(asked); },
    [](const machine_restore& from) { self::actor().on_restore(from); },
    [](const machine_listen& x) { self::actor().on_listen(x); },
    [](machine_release_memory) { self::actor().on_release_memory(); },
    [](machine_drop_copies) { self::actor().on_drop_copies(); },
    [](machine_stop) { self::actor().quit(); },
  };
  return shared;
}

void machine_host::on_query(machine_query& asked) {
  if (calls_) {
    std::ranges::move(*asked.all, std::back_inserter(calls_->questions));
    note_calls();
    return;
  }
  const at_work now{*how_.place};
  paced([&] { answer_all(*asked.all); });
}

void machine_host::on_release_memory() {
  guarded([this] {
    // This save throws. The replica is then reopened, which copies its records to a new database.
    if (records_ != nullptr && records_->has_failed())
      save_to_database();
    save_if_wanted();
    traced_->release_memory();
  });
}

void machine_host::on_listen(const machine_listen& x) {
  monitor(x.who); // Of one in another process no request tells that it's gone.
  listeners_.add(x.who);
}

bool machine_host::try_take(machine_work& work) {
  if (!try_claim())
    return false;
  taken_ = std::move(work);
  return true;
}

caf::resumable::resume_result machine_host::resume(spelling::run_queue* host, size_t messages) {
  context(host);
  if (calls_)
    begin_turn();
  if (taken_) {
    prefetch(how_.machine.get());
    prefetch(how_.place.get());
    prefetch(taken_->callers.data());
    if (!taken_->entries.empty())
      prefetch(taken_->entries.front().get());
    run_as_handler([this] { on_apply(*taken_); });
    taken_.reset();
    if (!note_calls() && mailbox().try_block())
      return awaiting_message;
  }
  if (!note_calls() || !mailbox().empty()) {
    const running now{*this};
    const auto result = machine_actor::base::resume(host, messages);
    // An actor that awaits a message may be running elsewhere by now.
    if (result == done || !has_calls_.load(std::memory_order_relaxed)
        || (result == awaiting_message && !try_claim()))
      return result;
  }
  context(host);
  if (note_calls() && !run_calls())
    return awaiting_message;
  return !note_calls() && mailbox().try_block() ? awaiting_message : resume_later;
}

void machine_host::on_apply(machine_work& batch) {
  const bool is_done = guarded([&] {
    paced([&] { apply_all(batch); });
    executed_.store(applied_.value(), std::memory_order_release);
    if (batch.led)
      calls_->leader.take(*std::move(batch.led));
    if (calls_)
      after_shard_entries();
    tell_listeners();
    if (batch.must_acknowledge)
      send(how_.replica, group_applied{applied_});
  });
  monitor_.after_batch();
  note_calls();
  if (!is_done)
    for (auto& waiting : batch.callers)
      waiting.who.answer(failed_outcome(errc::node_stopped, "the state machine failed"));
}

void machine_host::fail_with_thrown(bool is_unreadable) {
  const auto where = executing_ ? "at entry " + std::to_string(executing_->value())
                                : "after entry " + std::to_string(applied_.value());
  // Nobody must be advised to skip such a command.
  const bool may_be_acknowledged =
    executing_ && (is_unreadable || monitor_.was_executed(*executing_));
  fail({errc::machine_failed,
        "the state machine threw " + where + ": " + describe_thrown()
          + (may_be_acknowledged
               ? "; the command may have been acknowledged, so start a program that can execute it"
               : "")},
       executing_ && !may_be_acknowledged);
}

// The state may be half changed: no further command may see it. Who has asked meanwhile hears why,
// until the replica has heard of it and ends this.
void machine_host::fail(error reason, bool is_of_command) {
  fault_ = reason.what;
  send(how_.replica, group_fault{std::move(reason), is_of_command});
}

void machine_host::on_exit() {
  const at_work now{*how_.place};
  worker::step_aside(); // A large state takes its time to go.
  monitor_.close();
  calls_.reset();
  has_calls_ = false;
  how_.machine.reset();
  how_.slot.reset();
  listeners_.clear();
  how_.replica = nullptr;
}

void machine_host::apply_all(machine_work& batch) {
  auto* wakes = worker::answered();
  const auto began = clock().now();
  outcome_counts::counts ended{};

  auto waiting = batch.callers.begin();
  for (auto& next : batch.entries) {
    how_.place->count_call();
    how_.place->entry.store(next->id.index.value(), std::memory_order_relaxed);
    auto result = apply(*next);
    if (monitor_.needs_entry(next->id.index, batch.entries.back()->id.index))
      monitor_.after_entry(next->id.index, next->wall_ns);
    applied_ = next->id.index;
    applied_term_ = next->id.term;
    wall_ns_ = next->wall_ns;
    if (waiting != batch.callers.end() && waiting->index == applied_) { // An entry has at most one.
      if (waiting->who.is_waiting()) {
        ++ended.at(static_cast<size_t>(outcome_counts::ending_of(result)));
        waiting->who.answer(std::move(result), wakes);
      }
      ++waiting;
    }
    save_if_wanted();
    if (wakes)
      wakes->hand_over_if_late();
  }
  how_.place->entry.store(0, std::memory_order_relaxed);
  how_.metrics->outcomes.count(ended);
  if (!batch.entries.empty())
    measure(batch, began);
}

void machine_host::measure(const machine_work& executed, caf::actor_clock::time_point began) {
  const auto now = clock().now();
  how_.metrics->applies.observe(now - began);
  speed_.note(now - began, executed.entries.size());
  if (worker::is_aside())
    speed_.note_late();
  // What came to the group together has one time.
  const auto& callers = executed.callers;
  for (size_t first = 0, end = 0; first < callers.size(); first = end) {
    const auto asked_ns = callers[first].asked_ns;
    while (end < callers.size() && callers[end].asked_ns == asked_ns)
      ++end;
    how_.metrics->commands.observe(now.time_since_epoch() - std::chrono::nanoseconds{asked_ns},
                                   end - first);
  }
}

outcome machine_host::apply(const raft::entry& next) {
  using verdict = enum raft::session_verdict::kind;
  outcome result{
    .kind = outcome_kind::committed, .index = next.id.index.value(), .term = next.id.term.value()};
  auto judged = sessions_.judge(next);
  const auto payload =
    raft::is_command(next.body.kind) && (calls_ || judged.kind == verdict::execute)
      ? persistence::original_payload(next.body)
      : shared_bytes{};
  const auto logged =
    calls_ && payload ? outcomes::outcome_entry::parse(payload->view()) : std::nullopt;
  if (logged && judged.kind != verdict::execute)
    calls_->leader.on_committed(logged->id, false);
  switch (judged.kind) {
    case verdict::nothing:
    case verdict::closed: return result;
    case verdict::opened: result.session = judged.session.value(); return result;
    case verdict::execute: return logged ? copy(next, *logged) : execute(next, payload);
    case verdict::refuse:
      result.kind = outcome_kind::not_executed;
      result.reason = judged.reason;
      result.expected = judged.expected.value();
      return result;
    case verdict::answer: break;
  }
  if (judged.outcome.code == errc::none) {
    result.reply = judged.outcome.reply;
    return result;
  }
  return refusal_by_machine(judged.outcome.code, std::string{judged.outcome.reply.view()});
}

outcome machine_host::execute(const raft::entry& next, const result<shared_bytes>& payload) {
  if (payload && has_changed_over())
    return pass_over();
  const auto context = context_of(next);
  if (kept_ && next.id.index <= *kept_) {
    how_.machine->pass(context);
    // The sessions live through every entry; the machine is ahead of the replay.
    sessions_.record(next, {errc::reply_lost, {}});
    return failed_outcome(errc::reply_lost);
  }
  if (how_.skipped.contains(next.id)) {
    monitor_.note_skip();
    how_.machine->skip(payload ? *payload : shared_bytes{});
    const auto refused = failed_outcome(errc::rejected_by_machine, "skipped by an operator");
    sessions_.record(next, {refused.reason, shared_bytes::copy_of(refused.detail)});
    return refused;
  }
  executing_ = next.id.index;
  if (!payload) // To go on without it would leave this replica behind those that can read it.
    throw broken_payload{payload.reason().what};
  monitor_.before_command(next.id.index, next.wall_ns, *payload);
  auto replied = how_.machine->apply(context, *payload);
  monitor_.after_command();
  executing_.reset();
  if (replied && !listeners_.is_empty())
    if (auto heard = how_.machine->heard_as(*payload))
      listeners_.note({next.id.index.value(), next.id.term.value(), *std::move(heard)});
  return record(next, std::move(replied));
}

outcome machine_host::record(const raft::entry& next, apply_result replied) {
  outcome result{.kind = outcome_kind::committed};
  if (replied) {
    result.reply = *replied;
    sessions_.record(next, {errc::none, *std::move(replied)});
  } else {
    const auto code = code_of_refusal(replied.reason());
    result = refusal_by_machine(code, replied.reason().what);
    sessions_.record(next, {code, shared_bytes::copy_of(result.detail)});
  }
  result.index = next.id.index.value();
  result.term = next.id.term.value();
  return result;
}

errc machine_host::code_of_refusal(const error& x) const {
  return x.code == errc::machine_busy || (x.code == errc::call_deferred && shard_ != nullptr)
           ? x.code
           : errc::rejected_by_machine;
}

index_t machine_host::seen() const { return std::max(applied_, kept_.value_or(index_t{})); }

void machine_host::answer_all(std::vector<question>& due) {
  auto* wakes = worker::answered();

  for (auto& x : due) {
    x.who.answer(answer(x.payload), wakes);
    if (wakes)
      wakes->hand_over_if_late();
  }
}

outcome machine_host::answer(const shared_bytes& asked) {
  if (fault_)
    return refusal_of_quarantined(*fault_);
  if (calls_ && !calls_->difference.empty())
    return failed_outcome(errc::no_leader, "this replica's state is being replaced");
  how_.place->count_call();
  try {
    auto told = how_.machine->query(asked);
    if (how_.slot && how_.slot->is_revoked())
      return failed_outcome(errc::node_stopped, "the group was closed on this node");
    if (told)
      return {.kind = outcome_kind::committed, .index = seen().value(), .reply = *std::move(told)};
    const bool is_deferred = code_of_refusal(told.reason()) == errc::call_deferred;
    return refusal_by_machine(is_deferred ? errc::call_deferred : errc::rejected_by_machine,
                              told.reason().what);
  } catch (const outcomes::run_abandoned&) {
    throw;
  } catch (const disk_failure& why) {
    fail({errc::io_failed, why.what()});
    return refusal_of_quarantined(*fault_);
  } catch (...) { // It changed nothing: only its asker is concerned.
    return failed_outcome(errc::rejected_by_machine, "the query threw: " + describe_thrown());
  }
}

void machine_host::tell_status(machine_status& asked) {
  if (const auto now = seen(); !digest_ || digest_->first != now) {
    worker::step_aside(); // It goes through the whole state.
    digest_.emplace(now, how_.machine->digest());
  }
  asked.asked->answer(seen().value(), digest_->second, describe());
}

void machine_host::tell_listeners() {
  for (auto& [listener, news] : listeners_.take_due(how_.group))
    request(listener, caf::infinite, std::move(news))
      .then(
        [this, who = listener.address()] {
          listeners_.has_heard(who);
          tell_listeners();
        },
        [this, who = listener.address()](const caf::error&) { listeners_.remove(who); });
}

std::string machine_host::describe() const {
  try {
    return how_.machine->describe();
  } catch (...) { // It is for people, and has changed nothing.
    return nlohmann::json{{"error", "describe() threw: " + describe_thrown()}}.dump(
      -1, ' ', false, nlohmann::json::error_handler_t::replace);
  }
}

} // namespace caucus
