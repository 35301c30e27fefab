// The other half of group_replica: what a ready asks for, done, and what ticks it needs.

#include "actors/group/group_replica.hpp"

#include "actors/group/machine_host.hpp"
#include "base/assert.hpp"

namespace caucus {

namespace {

/// Each generation counts its terms anew.
std::string with_generation(const persistence::group_identity& x) {
  return is_placed(x.generation) ? x.name + "@" + std::to_string(revision_of(x.generation))
                                 : x.name;
}

} // namespace

thread_local boxed<raft::ready> group_replica::spare_ready_;

/// What was stepped since the last ready is flushed behind all that is queued already, and at once
/// if nothing is: with thousands of groups, of which each has one message at a time, the way
/// through the mailbox was a good part of the work.
void group_replica::take_turn() {
  is_time_read_ = is_time_read_ && inputs_ > 0;
  if (inputs_ == 0 || is_armed_)
    return;
  if (is_run_by_dispatcher_ || mailbox().empty())
    flush();
  if (inputs_ == 0)
    return;
  is_armed_ = true;
  send(this, group_flush{});
}

void group_replica::flush() {
  const bool is_time_fresh = std::exchange(inputs_, 0) == 1; // Read after that input had arrived.
  input_bytes_ = 0;
  if (!fault_ && how_.core.has_ready()) {
    if (!is_time_fresh)
      read_clocks();
    how_.core.borrow_ready(spare_ready_);
    how_.core.complete_ready(now_);
    auto todo = how_.core.return_ready();
    execute(*todo);
    todo->clear();
    spare_ready_ = std::move(todo);
  } else if (!fault_) {
    if (auto unused = how_.core.return_ready())
      spare_ready_ = std::move(unused);
  }
  if (auto led = take_leader_work())
    hand_to_machine({.entries = {}, .callers = {}, .led = std::move(led)});
  is_time_read_ = inputs_ > 0;
  if (!fault_ && was_newcomer_ && !how_.core.is_newcomer())
    note_vote();
  if (needs_report_)
    report_facts();
  note_needs();
  note_stop();
}

void group_replica::execute(raft::ready& todo) {
  auto group = how_.descriptor.group;
  // Before anybody hears that we lead: until then timers would go by this node's wall clock.
  if (todo.persist && (soft_.role == raft::role::leader || !todo.soft_changes.empty()))
    how_.time->tell(how_.core.time());
  for (auto& changed : todo.soft_changes)
    announce(
      changed); // Before anything is sent: the event log's line precedes the deeds of a leader.
  if (todo.configuration)
    announce_members();
  std::optional<persistence::kept_snapshot> installed;
  if (todo.restore && todo.persist && todo.persist->snapshot) {
    installed = restore(*todo.restore, todo.persist->seq);
    gauge_->tell_last(*todo.restore);
  } else if (todo.restore) {
    regain_state(*todo.restore);
  }
  if (todo.persist) {
    for (const auto& appended : todo.persist->entries)
      snapshots_.schedule.count(*appended);
    if (!todo.persist->entries.empty())
      gauge_->tell_last(todo.persist->entries.back()->id);
    heed_notices(todo.persist->entries);
    how_.outbox->append(
      {group, *std::move(todo.persist), replica_actor{this}, std::move(installed)});
    make_snapshot_if_due();
  }
  if (soft_.role == raft::role::leader && how_.record && !todo.messages.empty())
    withhold_entries(todo.messages);
  how_.outbox->send(group, todo);
  for (auto& read : todo.reads)
    send(storage_->reader, log_read_request{group, read, replica_actor{this}});
  for (auto& wanted : todo.snapshots_wanted)
    send_snapshot(wanted);
  settle(todo);
  if (!todo.committed.empty())
    apply(std::move(todo.committed));
  answer_queries();
  const bool is_news = !todo.soft_changes.empty() || todo.configuration;
  if (is_news && soft_.role == raft::role::leader)
    mind_lost_peers();
  if (is_news) {
    report_crashes(); // A new leader gets them before this replica has acknowledged its first
                      // entry.
    tell_events();
  }
}

void group_replica::heed_notices(const std::vector<raft::entry_ptr>& appended) {
  for (const auto& x : appended) {
    const auto notice = raft::find_notice(x->body);
    if (!notice || notice->node == node_->options.id
        || peers_->registry->directory_of(notice->node) == notice->directory)
      continue;
    // An old one is of a directory that may be lost as well by now: whoever is connected is right.
    const bool is_old = x->id.index <= how_.core.describe().commit;
    if (is_old && peers_->registry->is_connected(notice->node))
      continue;
    tell_log(wal_pin_peer{{notice->node, notice->directory}, {}, [peers = peers_, notice] {
                            if (peers->registry->replace(notice->node, notice->directory))
                              peers->links->disconnect(notice->node,
                                                       {errc::identity_mismatch,
                                                        "the peer has another data directory now"});
                          }});
  }
}

void group_replica::note_vote() {
  gauge_->is_newcomer = was_newcomer_ = false;
  reported_.replay_end = std::max(reported_.replay_end, how_.core.describe().commit);
  note_lack();
  if (!was_demoted_)
    peers_->past->note_founding();
  peers_->past->note_vote();
  if (!peers_->past->is_first() && !peers_->past->is_listening() && is_shown())
    node_->log().info("group=" + how_.descriptor.name + " event=votes_again");
}

void group_replica::announce_members() {
  how_.core.share_configurations(reports_->configurations);
  auto core = how_.core.describe();
  members_ = core.members;
  was_demoted_ = was_demoted_ || !members_->is_voter(node_->options.id);
  gauge_->tell_members(members_);
  review_schedule();
  note_lack();
  const auto generation = how_.descriptor.generation;
  report_members();
  if (!is_placed(generation)) // The members of those are the directory's, too.
    send(node_->supervisor,
         node_members{how_.descriptor.group, std::move(core.members),
                      std::move(core.committed_members), is_catalog(generation)});
}

void group_replica::report_members() {
  const auto core = how_.core.describe();
  if (is_shown() && core.configuration_id <= core.commit && !core.members->is_joint()
      && !core.members->voters.empty())
    reports_->news.tell(how_.descriptor.name,
                        {how_.descriptor.generation, {core.configuration_id, core.members}});
}

void group_replica::announce(const raft::soft_state& changed) {
  if (is_shown() && (changed.role != soft_.role || changed.term != soft_.term))
    node_->events->role_changed(with_generation(how_.descriptor), changed);
  if (changed.leader != soft_.leader)
    is_leader_lost_ = false;
  board().count_led(*gauge_, changed.role == raft::role::leader && !fault_);
  soft_ = changed;
  gauge_->role = changed.role;
  gauge_->term = changed.term.value();
  // The first one that this replica hears of may have led for long.
  if (changed.leader != node_id{} && changed.leader.value() != gauge_->leader
      && std::exchange(has_known_leader_, true)) {
    ++gauge_->leader_changes;
    ++how_.metrics->leader_changes;
  }
  gauge_->leader = changed.leader.value();
  if (changed.role == raft::role::leader && is_shown() && how_.observer != nullptr)
    how_.observer->on_elected(how_.descriptor.name, how_.descriptor.generation);
  search_.follow(changed, waited_ns_);
  publish(changed.term, changed.leader);
}

void group_replica::settle(const raft::ready& todo) {
  for (auto& found : todo.accepted)
    pending_.place(found.request, found.place, handed_out_);
  std::optional<std::string> wait;
  for (auto& refused : todo.refused) {
    auto result = how_.awaits_catalog && refused.reason == errc::not_member
                    ? failed_outcome(errc::no_leader,
                                     "the cluster hasn't made this node a member of the group yet")
                    : explain(refused, wait);
    if (waits_for_leader(refused.request, result))
      continue;
    if (pending_queries::is_query(refused.request))
      queries_.refuse(refused.request, result);
    else
      pending_.answer(refused.request, std::move(result));
  }
  // Only now: the core may have refused these requests before it heard of the members.
  how_.awaits_catalog = how_.awaits_catalog && !members_->is_member(node_->options.id);
  for (auto& handed_over : todo.transferred)
    pending_.answer(handed_over.request, {.kind = outcome_kind::committed,
                                          .term = soft_.term.value(),
                                          .leader = handed_over.leader.value()});
  for (auto& read : todo.reads_ready)
    queries_.set_ready(read.request, read.index);
  if (!passed_on_.empty())
    settle_passed_on();
  if (todo.left_after) {
    pending_.abandon_after(*todo.left_after);
    queries_.refuse_after(*todo.left_after);
  }
}

void group_replica::apply(std::vector<raft::entry_ptr> committed) {
  machine_work work;
  for (auto& next : committed) {
    unacknowledged_bytes_ += next->cost();
    sessions_->heed(*next);
    if (auto asked = pending_.settle(next->id))
      work.callers.push_back({next->id.index, std::move(asked->who), asked->asked_ns});
  }
  // The core limits what is under way to `apply_bytes_max`. Four acknowledgements in that many
  // bytes keep it going; one for every batch would wake this thread for nothing.
  if (unacknowledged_bytes_ >= node_->options.apply_bytes_max / 4) {
    work.must_acknowledge = true;
    unacknowledged_bytes_ = 0;
  }
  handed_out_ = committed.back()->id.index;
  awaits_machine_ = true;
  gauge_->tell_executed(handed_out_, committed.size());
  board().count_executed(committed.size());
  work.entries = std::move(committed);
  work.led = take_leader_work();
  hand_to_machine(std::move(work));
}

void group_replica::hand_to_machine(machine_work work) {
  const auto& to = machine();
  if (host_->try_take(work))
    how_.outbox->wake(*host_);
  else
    send(to, machine_apply{std::make_shared<machine_work>(std::move(work))});
}

/// A group sleeps only once its leader knows that all is executed, and what is executed may leave
/// memory. The replica looks at its machine once a tick, which takes no message.
void group_replica::acknowledge_applied() {
  if (!awaits_machine_ || fault_)
    return;
  const auto executed = host_->executed();
  if (executed > snapshots_.applied)
    on_applied({executed});
}

void group_replica::on_applied(const group_applied& x) {
  const auto upto = x.upto;
  step(raft::applied{upto});
  snapshots_.applied = std::max(snapshots_.applied, upto);
  gauge_->applied.store(snapshots_.applied.value(), std::memory_order_release);
  if (upto >= handed_out_) {
    awaits_machine_ = false;
    unacknowledged_bytes_ = 0;
  }
  forget_superseded();
}

void group_replica::note_needs() {
  const bool has_waiting =
    !pending_.is_empty() || !queries_.is_empty() || awaits_machine_ || snapshots_.marking
    || snapshots_.schedule.is_wanted() || !asked_asleep_.empty() || !held_.empty()
    || (leading_ && (leading_->bytes_with_host != 0 || how_.room->commands() != 0));
  const tick_roster::needs now{.core = how_.core.needs_ticks() && !fault_,
                               .leader = soft_.leader == node_id{} || is_leader_lost_,
                               .is_expected = has_waiting && !fault_};
  if (now != told_needs_)
    routing_->ticks.tell(ticks_, now);
  if (now.core != told_needs_.core) // Whoever learns that it was removed has nothing to wait for.
    note_lack();
  const bool falls_asleep = told_needs_.core && !now.core && !fault_;
  told_needs_ = now;
  if (falls_asleep) {
    pending_.release_if_empty();
    how_.core.release_memory();
    mind_lost_peers();
  }
}

/// Who begins to lead, leads other members or falls asleep may not have heard who is gone, or not
/// have minded.
void group_replica::mind_lost_peers() {
  for (auto peer : peers_->lost.all())
    if (members_->is_member(peer))
      on_peer_down({peer});
}

machine_actor& group_replica::machine() {
  if (!machine_) {
    machine_ =
      std::exchange(how_.spawn_machine, nullptr)(replica_actor{this}, how_.recovered_last.index);
    host_ = dynamic_cast<machine_host*>(caf::actor_cast<caf::abstract_actor*>(machine_));
    monitor(machine_);
    needs_report_ = true;
    if (const auto from = std::exchange(how_.loaded, std::nullopt))
      load_snapshot(*from);
  }
  return machine_;
}

} // namespace caucus
