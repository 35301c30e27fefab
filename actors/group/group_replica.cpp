#include "actors/group/group_replica.hpp"

#include "actors/shards/shard_names.hpp"
#include "actors/storage/progress_file.hpp"
#include "actors/workers/thrown.hpp"
#include "persistence/records/compressed_command.hpp"

#include <caf/actor_clock.hpp>

namespace caucus {

namespace {

/// A ready is taken after so many inputs or bytes even if more are queued: it bounds the batch.
constexpr uint32_t inputs_per_ready = 512;
constexpr uint64_t bytes_per_ready = 1 << 20;

snapshot_schedule::limits limits_of(const node_options& from, const std::string& group) {
  // A start replays the logs of all shards, and each command there may read a file (ADR 0038).
  constexpr uint32_t percent_of_shard = 25;
  snapshot_schedule::limits limits{.log_bytes = from.snapshot_log_bytes,
                                   .entries = from.snapshot_entries,
                                   .interval_ns =
                                     static_cast<int64_t>(from.snapshot_interval_ms) * 1'000'000};
  if (parse_shard_name(group))
    limits.snapshot_percent = percent_of_shard;
  return limits;
}

} // namespace

group_replica::group_replica(caf::actor_config& cfg, spelling::run_queue* home, setup how,
                             beginning first, node_context_ptr node, peer_context_ptr peers,
                             routing_context_ptr routing, report_context_ptr reports,
                             storage_context_ptr storage)
  : on_worker{cfg, home},
    node_{std::move(node)},
    peers_{std::move(peers)},
    routing_{std::move(routing)},
    reports_{std::move(reports)},
    storage_{std::move(storage)},
    pending_{how.boot, how.metrics->outcomes},
    compress_bytes_min_{first.options->compress_bytes_min},
    snapshots_{.schedule =
                 snapshot_schedule{limits_of(*first.options, how.descriptor.name), first.backlog},
               .kept = std::move(first.snapshots)},
    how_{std::move(how)},
    sessions_{std::make_shared<session_room>(first.options->sessions_max)},
    search_{node_->election_timeout_ns()} {
  if (how_.is_shard)
    leading_.emplace();
  published_.group = how_.descriptor.name;
  gauge_ = board().add(how_.descriptor.name);
  gauge_->generation = how_.descriptor.generation;
  gauge_->tell_last(how_.recovered_last);
  if (how_.loaded)
    handed_out_ = how_.loaded->at.last.index;
  snapshots_.is_saved = how_.loaded && how_.loaded->is_in_database;
  gauge_->committed = handed_out_.value();
  reported_.replay_end = std::max(handed_out_, how_.core.describe().commit);
}

replica_actor::behavior_type group_replica::make_behavior() {
  set_down_handler([this](caf::down_msg& down) {
    if (machine_ && down.source == machine_.address())
      quarantine({errc::machine_failed, "the machine's actor died: " + to_string(down.reason)});
    else {
      std::erase_if(listeners_, [&](auto& x) { return x.address() == down.source; });
      events_.remove(down.source);
    }
  });
  // The last resort, where `guarded` isn't: whoever waits is answered, and the supervisor hears
  // why.
  set_exception_handler([](std::exception_ptr& thrown) -> caf::error {
    try {
      std::rethrow_exception(thrown);
    } catch (...) {
      return caf::make_error(caf::sec::runtime_error, describe_thrown());
    }
  });
  if (how_.first_members) // FIFO puts it into the log before this replica's first vote.
    tell_log(wal_describe{how_.descriptor.with(*std::exchange(how_.first_members, {}))});
  announce_members();
  ticks_ = routing_->ticks.enter(how_.descriptor.group, node_->options.id, replica_actor{this});
  gauge_->is_newcomer = was_newcomer_ = how_.core.is_newcomer();
  gauge_->lacks_state = how_.core.lacks_state();
  guarded([this] {
    look_for_room();
    look_at_node();
    if (leading_)
      for (const auto id : members_->members())
        warn_of_crashes(id);
    // The program may have changed since the snapshot. A peer that lacks earlier entries gets the
    // state, because executing them again could have another outcome. A state in the
    // database is made of outcomes.
    if (how_.loaded && !snapshots_.is_saved
        && storage_->progress->find(how_.descriptor.group.value()).finished_index != 0)
      step(raft::compact{how_.loaded->at.last.index, how_.loaded->wall_ns});
    if (snapshots_.is_saved) // Start the machine now, so that it notices a database failure.
      machine();
    if (how_.leads_first
        || (members_->voters == std::set{node_->options.id} && members_->outgoing.empty()))
      step(raft::campaign{}); // There is nobody to wait for.
    flush();
  });
  return shared_behavior();
}

void group_replica::on_single_command(command& asked) {
  on_command(asked, single_caller(asked.payload.size()));
}

void group_replica::on_received_batch(group_received& batch) {
  for (auto& body : batch.messages)
    on_received(batch.from, body);
}

void group_replica::on_flush(group_flush) {
  is_armed_ = false;
  flush();
}

void group_replica::on_cancel(const cancel& asked) {
  how_.room->give_question_back();
  pending_.cancel(current_sender(), asked.session, asked.sequence);
}

void group_replica::on_log_read(group_log_read& x) { step(std::move(x.done)); }

void group_replica::on_node_news(group_node_news) {
  look_at_node();
  report_members();
  refresh_now();
  check_shard();
}

void group_replica::on_reconfigured(const group_reconfigured& x) {
  how_.core.set_limits(x.core);
  how_.room->set_commands_max(x.options->waiting_commands_max);
  sessions_->set_max(x.options->sessions_max);
  snapshots_.schedule.set_limits(limits_of(*x.options, how_.descriptor.name));
}

void group_replica::on_left_out(group_left_out) { how_.awaits_catalog = false; }

void group_replica::on_fault(const group_fault& x) {
  quarantine(x.reason, x.is_of_command);
  if (x.reason.code == errc::node_stopped)
    quit();
}

void group_replica::on_exit() {
  drop_extra_files();
  how_.outbox->flush_log(); // Whoever hears of the end may ask the log what it has of the group.
  pending_.answer_all(failed_outcome(errc::node_stopped));
  queries_.answer_all(failed_outcome(errc::stopping));
  end_snapshot(failed_outcome(errc::stopping));
  how_.room->close();
  board().remove(how_.descriptor.name, gauge_);
  reports_->replicas.note_closed(how_.descriptor.name);
  if (reports_->led.has_begun())
    reports_->led.tell(how_.descriptor.group, led_groups::standing::free);
  if (!fault_ || fault_->code != errc::node_stopped)
    leave_word();
  if (!fault_ && !node_->is_stopping) // It was killed.
    wake_others();
  if (ticks_)
    routing_->ticks.leave(ticks_);
  if (machine_)
    send(machine_, machine_stop{});
  how_.handle = nullptr;
  how_.spawn_machine = nullptr;
  machine_ = nullptr;
  host_ = nullptr;
  listeners_.clear();
  events_.clear();
}

void group_replica::step(raft::input in) {
  if (fault_)
    return;
  refresh_now();
  how_.core.borrow_ready(spare_ready_);
  how_.core.step_in_place(in, now_);
  if (++inputs_ >= inputs_per_ready || input_bytes_ >= bytes_per_ready)
    flush();
}

caller group_replica::single_caller(uint64_t payload_bytes) {
  return {reply_address::of(*current_mailbox_element(), how_.handle), how_.room,
          payload_bytes + admission::overhead_bytes};
}

void group_replica::refresh_now() {
  if (!is_time_read_)
    read_clocks();
}

std::optional<outcome> group_replica::refusal() const {
  if (fault_)
    return refusal_of_quarantined(fault_->what);
  if (peers_->may_be_second() && !is_catalog(how_.descriptor.generation))
    return failed_outcome(errc::no_leader, two_clusters_error);
  return std::nullopt;
}

std::optional<request_id> group_replica::admit(pending_proposals::proposal who) {
  who.asked_ns = waited_ns_;
  auto refused = refusal();
  if (!refused)
    return pending_.add(std::move(who));
  how_.metrics->outcomes.count(*refused);
  who.who.answer(*std::move(refused));
  return std::nullopt;
}

void group_replica::propose(raft::command body, pending_proposals::proposal who) {
  input_bytes_ += body.payload.size();
  const auto request = admit(std::move(who));
  if (request && holds_commands_)
    held_.push_back({*request, std::move(body)});
  else if (request)
    submit(*request, std::move(body));
}

void group_replica::submit(request_id request, raft::command body) {
  if (run_first(request, node_->options.id, body))
    return;
  compress_if_large(body); // The handle has checked its size before.
  step(raft::propose{request, std::move(body)});
}

void group_replica::compress_if_large(raft::command& body) const {
  if (compress_bytes_min_ != 0 && body.payload.size() >= compress_bytes_min_)
    persistence::compress(body);
}

/// Whoever has seen the first leader expects it to take commands, and the catalog records the
/// group as founded within moments. If it doesn't, the catalog may have no majority.
void group_replica::refuse_held_if_late() {
  held_ticks_ = held_.empty() ? 0 : held_ticks_ + 1;
  if (held_ticks_ <= node_->options.election_ticks)
    return;
  for (const auto& held : std::exchange(held_, {}))
    pending_.answer(held.request,
                    failed_outcome(errc::no_leader, "the catalog hasn't marked the new group yet"));
}

void group_replica::on_command(command& asked, caller who) {
  refresh_now();
  raft::command body{raft::entry_kind::command, session_id{asked.session},
                     sequence_t{asked.sequence}, sequence_t{asked.lowest_unanswered},
                     std::move(asked.payload)};

  propose(std::move(body),
          {std::move(who), deadline_after(asked.timeout_ms), asked.session, asked.sequence});
}

void group_replica::on_command_batch(command_batch& asked) {
  auto& element = *current_mailbox_element();
  auto asker = element.sender;
  auto reply = reply_address::of(element, how_.handle);
  if (asked.commands.empty()) {
    reply.deliver(std::vector<outcome>{});
    return;
  }
  auto answer = std::make_shared<batch_answer>(std::move(reply), asked.commands.size());
  std::vector<caller>
    callers; // All before the first command: whatever is thrown, each is answered.
  callers.reserve(asked.commands.size());
  for (size_t i = 0; i < asked.commands.size(); ++i)
    callers.emplace_back(answer, i, asker, how_.room,
                         asked.commands[i].payload.size() + admission::overhead_bytes);
  for (size_t i = 0; i < asked.commands.size(); ++i)
    on_command(asked.commands[i], std::move(callers[i]));
}

void group_replica::on_received(node_id from, raft::message& body) {
  if (from == soft_.leader)
    is_leader_lost_ = false;
  if (soft_.leader == node_id{})
    search_.hear(from);
  if (auto* append = std::get_if<raft::append_entries>(&body))
    for (auto& entry : append->entries)
      input_bytes_ += entry->cost();
  bool is_change = false;
  if (auto* proposal = std::get_if<raft::forward_proposal>(&body)) {
    heed_crash(proposal->body);
    if (take_passed_on(from, *proposal) || run_first(proposal->request, from, proposal->body))
      return;
    input_bytes_ += proposal->body.payload.size();
    is_change = proposal->body.kind == raft::entry_kind::configuration;
  }
  if (is_change)
    ask_awake(raft::received{from, std::move(body)});
  else
    step(raft::received{from, std::move(body)});
}

void group_replica::on_persisted(const group_persisted& x) {
  step(raft::persisted{x.upto});
  snapshots_.persisted = x.upto;
  forget_superseded();
}

void group_replica::on_peer_down(group_peer_down x) {
  const auto peer = x.peer;
  if (!members_->is_member(peer) && how_.core.is_asleep())
    return; // A peer of other groups only.
  is_leader_lost_ = is_leader_lost_ || peer == soft_.leader;
  step(raft::peer_unreachable{peer});
  if (!peers_->lost.contains(peer)) // Only its queue was full.
    step(raft::peer_reachable{peer});
  else if (x.is_gone)
    step(raft::peer_gone{peer});
  note_lack();
}

void group_replica::on_peer_up(group_peer_up x) {
  const auto peer = x.peer;
  warn_of_crashes(peer);
  note_lack();
  if (soft_.role == raft::role::leader && !peers_->lost.contains(peer))
    step(raft::peer_reachable{peer});
}

void group_replica::look_for_room() {
  const bool has_room = is_shown()
                          ? storage_->room.takes_entries()
                          : storage_->room.has_room_for_catalog(node_->options.segment_bytes);
  if (has_room != knew_room_) {
    knew_room_ = has_room;
    step(raft::storage{has_room});
  }
}

void group_replica::on_found(const group_found& x) {
  holds_commands_ = x.holds_commands;
  if (!holds_commands_)
    for (auto& held : std::exchange(held_, {}))
      submit(held.request, std::move(held.body));
  if (fault_ || !how_.core.is_empty_newcomer())
    return;
  if (!x.members.voters.empty()) // FIFO puts it into the log before this replica's first vote.
    tell_log(wal_describe{how_.descriptor.with(x.members), true});
  step(raft::found_group{x.members});
  how_.leads_first = x.leads_first;
  if (x.leads_first)
    step(raft::campaign{});
  flush();
}

void group_replica::look_at_node() {
  if (how_.core.is_newcomer() && peers_->past->is_first() && !how_.is_successor)
    step(raft::original{});
  if (how_.core.is_newcomer() && !peers_->past->may_found())
    step(raft::reached{peers_->past->reached(), false});
  note_stop();
}

void group_replica::on_tick(group_tick x) {
  const bool counts = ticks_->take_tick() || x.counts;
  how_.core.keep_tail(routing_->tail_bytes_kept.load(std::memory_order_relaxed));
  look_for_room();
  if (how_.core.is_newcomer())
    step(raft::reached{peers_->past->reached(), peers_->past->may_found()});
  for (auto& asked : std::exchange(asked_asleep_, {})) // The others have answered by now.
    step(std::move(asked));
  refresh_now();
  check_shard();
  if (counts)
    step(raft::tick{});
  if (how_.leads_first && soft_.term == term_t{} && eager_ticks_ < node_->options.election_ticks) {
    ++eager_ticks_;
    step(raft::campaign{}); // The others may not have opened the group at the last attempt.
  }
  refresh_now();
  refuse_held_if_late();
  pending_.expire(waited_ns_);
  queries_.expire(waited_ns_);
  compare_clocks();
  make_snapshot_if_due();
  answer_if_full();
  note_lag();
  if (reported_.election_ticks) {
    ++*reported_.election_ticks;
    note_lack();
  } else {
    report_facts();
  }
  acknowledge_applied();
  tell_events(true);
  look_for_silent_peers();
  flush(); // A tick gathers nothing behind it, and thousands of groups have one at a time.
}

void group_replica::ask_awake(raft::input change) {
  if (soft_.role != raft::role::leader || (!how_.core.is_asleep() && asked_asleep_.empty())) {
    step(std::move(change));
    return;
  }
  step(raft::peer_unreachable{node_->options.id}); // Of itself: it wakes, and nothing else.
  asked_asleep_.push_back(std::move(change));
}

} // namespace caucus
