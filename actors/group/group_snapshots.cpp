// The part of group_replica that concerns snapshots: when to make one, what to do with one that is
// there. Their bytes are the snapshotter's.

#include "actors/group/group_replica.hpp"
#include "actors/storage/snapshot_store.hpp"

#include "base/assert.hpp"

namespace caucus {

using persistence::kept_snapshot;

// -- making ---------------------------------------------------------------------

void group_replica::on_take_snapshot(const take_snapshot&) {
  auto who = single_caller(0);
  if (fault_) {
    who.answer(refusal_of_quarantined(fault_->what));
    return;
  }
  (snapshots_.is_making ? snapshots_.late_callers : snapshots_.callers).push_back(std::move(who));
  make_snapshot();
}

void group_replica::on_final_snapshot(const group_final_snapshot& x) {
  if (fault_)
    return;
  snapshots_.stop_ticket = x.ticket;
  snapshots_.is_stop_late = snapshots_.is_making;
  make_snapshot();
}

void group_replica::on_read_snapshot(const read_snapshot& asked) {
  auto who = single_caller(snapshot_read_bytes_max);
  if (fault_) {
    who.answer(refusal_of_quarantined(fault_->what));
    return;
  }
  snapshot_read what{
    .group = named_group(), .what = asked, .known = {}, .who = std::make_shared<caller>()};
  for (const auto& one : snapshots_.kept)
    if (one.at.last.index.value() == asked.index)
      what.known = one;
  *what.who = std::move(who);
  send(storage_->snapshots, std::move(what));
}

snapshot_group group_replica::named_group() const {
  return {how_.descriptor.group, how_.descriptor.name};
}

void group_replica::make_snapshot_if_due() {
  // Not of a machine that still executes again what the log has: that one would be out of date.
  const bool is_there = handed_out_ >= how_.recovered_last.index;
  if (is_there && !snapshots_.is_making && snapshots_.schedule.is_due(waited_ns_))
    make_snapshot();
}

/// While the disk is full nobody knows when the log will be told.
void group_replica::answer_if_full() {
  if (snapshots_.marking && !storage_->room.is_there())
    for (auto* all : {&snapshots_.callers, &snapshots_.late_callers})
      for (auto& who : std::exchange(*all, {}))
        who.answer(failed_outcome(errc::timeout, storage_->room.why_not()));
}

void group_replica::make_snapshot() {
  if (fault_ || snapshots_.is_making)
    return;
  if (how_.core.lacks_state()) {
    end_snapshot(failed_outcome(errc::snapshot_failed,
                                "this node has lost the group's state and is waiting for the "
                                "leader to send it: ask another node"));
    return;
  }
  if (handed_out_ < how_.damaged_end) { // To the log an older one would be none.
    end_snapshot(failed_outcome(
      errc::snapshot_failed,
      "the newest snapshot is damaged, and this node is still replaying its log: try again later"));
    return;
  }
  if (const auto newest = snapshots_.newest().index;
      newest != index_t{} && handed_out_ <= newest) { // Nothing new: spares the machine a copy.
    end_snapshot(newest_snapshot());
    return;
  }
  snapshots_.is_making = true;
  refresh_now();
  snapshots_.schedule.begin(waited_ns_);
  send(machine(), machine_take_view{});
}

void group_replica::on_view(const group_view& x) {
  if (fault_)
    return;
  if (healing_ == healing::setting_aside)
    return set_aside(x);
  if (!x.image) {
    end_snapshot(failed_outcome(errc::snapshot_failed, x.image.reason().what));
    return;
  }
  if (x.is_wrong) {
    end_snapshot(failed_outcome(errc::snapshot_failed, "this replica's state is being replaced"));
    return;
  }
  if (!*x.image) {
    snapshots_.schedule.turn_off();
    end_snapshot(failed_outcome(errc::snapshot_failed, "the state machine has no snapshots"));
    return;
  }
  if (x.index <= snapshots_.newest().index) {
    end_snapshot(newest_snapshot());
    return;
  }
  // One that was received meanwhile goes further, though it has turned out to be damaged since.
  if (x.index + 1 < how_.core.describe().first) {
    end_snapshot(failed_outcome(errc::snapshot_failed, "a newer snapshot was installed meanwhile"));
    return;
  }
  step(raft::applied{x.index}); // The machine tells so only now and then; no more is compacted.
  auto at = how_.core.boundary_at(x.index);
  // Who joins learns the members from an entry. A group can't begin before that one (the log, and
  // the file, would be refused at the next start).
  if (at.members.members->voters.empty()) {
    end_snapshot(
      failed_outcome(errc::snapshot_failed, "this node doesn't know the group's members yet"));
    return;
  }
  send(storage_->snapshots,
       snapshot_make{{named_group(), std::move(at), x.wall_ns, *x.image}, replica_actor{this}});
}

void group_replica::on_snapshot_made(const group_snapshot_made& x) {
  if (healing_ == healing::setting_aside)
    return on_set_aside(x.made);
  const auto group = how_.descriptor.group;
  if (!x.made) {
    node_->log().warning("group=" + how_.descriptor.name + " event=snapshot_failed reason=\""
                         + to_string(x.made.reason()) + "\"");
    end_snapshot(failed_outcome(errc::snapshot_failed, to_string(x.made.reason())));
    return;
  }
  auto made = x.made->snapshot;
  // A newer one was installed meanwhile: it stays (N-09, S-52).
  if (fault_ || made.at.last.index <= snapshots_.newest().index) {
    if (made.at.last != snapshots_.newest())
      send(storage_->snapshots, snapshot_forget{group, made.at.last});
    end_snapshot(failed_outcome(errc::snapshot_failed, "a newer snapshot was installed meanwhile"));
    return;
  }
  snapshots_.schedule.finish(x.made->bytes);
  snapshots_.newest_bytes = x.made->bytes;
  // The log stays back to the one before: if this one turns out to be damaged, that is the way.
  const auto previous =
    snapshots_.kept.empty() ? raft::snapshot_boundary{} : snapshots_.kept.front().at;
  const auto begins_after = node_->options.snapshots_kept == 1 ? made.at : previous;
  mark(std::move(made), begins_after);
}

void group_replica::mark(kept_snapshot durable, const raft::snapshot_boundary& begins_after) {
  tell_log(wal_mark{how_.descriptor.group, {durable, begins_after}, replica_actor{this}});
  const auto* boundary = begins_after.last == durable.at.last
                           ? &durable
                           : persistence::find(snapshots_.kept, begins_after.last);
  snapshots_.marking_cuts = {begins_after.last.index, boundary == nullptr ? 0 : boundary->wall_ns};
  durable.bytes = {};
  snapshots_.marking = std::move(durable);
}

void group_replica::on_marked(const group_marked& x) {
  const auto last = x.last;
  auto& marking = snapshots_.marking;
  if (fault_ || !marking || marking->at.last != last)
    return;
  auto made = *std::exchange(marking, std::nullopt);
  if (made.at.last.index <= snapshots_.newest().index)
    return end_snapshot(
      failed_outcome(errc::snapshot_failed, "a newer snapshot was installed meanwhile"));
  if (is_shown())
    node_->log().info("group=" + how_.descriptor.name
                      + " node=" + std::to_string(node_->options.id.value())
                      + " event=snapshot_made index=" + std::to_string(last.index.value()));
  keep(std::move(made));
  end_snapshot(newest_snapshot());
  // What the disk has forgotten, whatever became of the snapshot before since: who needs of it, is
  // to get a snapshot.
  step(snapshots_.marking_cuts);
}

void group_replica::keep(kept_snapshot newest) {
  for (const auto& last : std::exchange(snapshots_.unwanted, {}))
    if (last != newest.at.last) // Else the new one has its name.
      send(storage_->snapshots, snapshot_forget{how_.descriptor.group, last});
  auto& kept = snapshots_.kept;
  kept.insert(kept.begin(), std::move(newest));
  const auto wanted = static_cast<size_t>(node_->options.snapshots_kept);
  while (kept.size() > std::min(wanted, persistence::snapshots_kept)) {
    if (!kept.back().is_small)
      send(storage_->snapshots, snapshot_forget{how_.descriptor.group, kept.back().at.last,
                                                persistence::spare_snapshot_files(wanted)});
    kept.pop_back();
  }
  tell_events();
}

outcome group_replica::newest_snapshot() const {
  const auto bytes = snapshots_.newest_bytes;
  return {.kind = outcome_kind::committed,
          .index = snapshots_.newest().index.value(),
          .detail = bytes == 0 ? "the snapshot exists already" : std::to_string(bytes) + " bytes"};
}

void group_replica::end_snapshot(const outcome& told) {
  snapshots_.is_making = false;
  if (std::exchange(heals_after_snapshot_, false) && difference_)
    send(this, group_compared{handed_out_, *difference_, true});
  auto late = std::exchange(snapshots_.late_callers, {});
  if (!std::exchange(snapshots_.is_stop_late, false) || told.kind != outcome_kind::committed)
    snapshots_.stop_ticket.reset();
  for (auto& who : std::exchange(snapshots_.callers, {}))
    who.answer(told);
  if (told.kind != outcome_kind::committed) {
    for (auto& who : late)
      who.answer(told);
  } else if (!late.empty() || snapshots_.stop_ticket) {
    snapshots_.callers = std::move(late);
    make_snapshot();
  }
}

// -- sending, receiving ---------------------------------------------------------

void group_replica::send_snapshot(const raft::snapshot_wanted& wanted) {
  if (healing_ != healing::none) // Its snapshots may have the wrong state.
    return;
  // What was compacted, a snapshot goes beyond: the newest is the one that helps most. But who has
  // lost its state may have compacted more than we have. It asks again from time to time.
  if (snapshots_.newest().index < wanted.at_least) {
    make_snapshot();
    return;
  }
  send(storage_->snapshots,
       snapshot_send{named_group(), wanted.to, snapshots_.kept.front(), replica_actor{this}});
}

// Whoever asks for one again gets the older one, or the one that is made now: without it a peer
// would be offered the damaged one until the log has grown (E-11).
void group_replica::on_snapshot_damaged(const group_snapshot_damaged& x) {
  auto& kept = snapshots_.kept;
  const auto* found = persistence::find(kept, x.last);
  if (fault_ || found == nullptr)
    return;
  node_->log().warning("group=" + how_.descriptor.name
                       + " event=snapshot_damaged index=" + std::to_string(x.last.index.value())
                       + " reason=\"" + to_string(x.reason) + "\"");
  if (!found->is_small)
    snapshots_.unwanted.push_back(x.last);
  kept.erase(kept.begin() + (found - kept.data()));
  make_snapshot();
}

void group_replica::on_snapshot_sent(const group_snapshot_sent& x) {
  step(raft::snapshot_sent{x.to, x.ok});
}

void group_replica::on_snapshot_wanted(const group_make_snapshot& x) {
  // Else the next one will let them go; but a full disk has no next one.
  if (x.last > snapshots_.newest().index || !storage_->room.is_there())
    make_snapshot();
}

void group_replica::on_snapshot_received(const group_snapshot_received& x) {
  if (fault_)
    return;
  flush(); // So that the next ready says of this one alone what to do.
  snapshots_.received = x.got;
  // Until the old state is set aside, the snapshot is dropped. The core asks again.
  if (healing_ == healing::none || healing_ == healing::awaiting_snapshot)
    step(raft::snapshot_installed{x.got.at, x.got.wall_ns});
  flush();
  const auto rest = std::exchange(snapshots_.received, std::nullopt);
  if (!rest || rest->is_small || persistence::find(snapshots_.kept, rest->at.last) != nullptr)
    return;
  // The core didn't need it. The one that is being made may be the same file.
  if (snapshots_.is_making)
    snapshots_.unwanted.push_back(rest->at.last);
  else
    send(storage_->snapshots, snapshot_forget{how_.descriptor.group, rest->at.last});
}

// Returned for the log, which begins anew.
kept_snapshot group_replica::restore(raft::entry_id last, persist_seq log_restart) {
  auto got = load_received(last);
  replica_snapshots::superseded old{.files = {}, .log_restart = log_restart, .loaded = last.index};
  for (const auto& older : std::exchange(snapshots_.kept, {}))
    if (!older.is_small && older.at.last != last)
      old.files.push_back(older.at.last);
  if (const auto& own = snapshots_.marking; own && !own->is_small && own->at.last != last)
    old.files.push_back(own->at.last);
  snapshots_.old.push_back(std::move(old));
  snapshots_.kept.push_back(got);
  snapshots_.kept.back().bytes = {};
  snapshots_.schedule.restart();
  snapshots_.newest_bytes = 0;
  return got;
}

/// Our own snapshot was damaged, and the leader's takes its place; the log goes on as it is. Known
/// to it like one made here.
void group_replica::regain_state(raft::entry_id last) {
  auto got = load_received(last);
  node_->log().info("group=" + how_.descriptor.name
                    + " event=state_regained index=" + std::to_string(last.index.value()));
  snapshots_.is_making = true; // Until the log knows it.
  snapshots_.schedule.restart();
  const auto at = got.at;
  mark(std::move(got), at);
}

kept_snapshot group_replica::load_received(raft::entry_id last) {
  CAUCUS_ASSERT(snapshots_.received && snapshots_.received->at.last == last);
  auto got = *std::exchange(snapshots_.received, std::nullopt);
  load_snapshot(got);
  gauge_->lacks_state = false;
  end_healing(last.index);
  reported_.replay_end = std::max(reported_.replay_end, last.index);
  needs_report_ = true;
  pending_.pass(last.index);
  handed_out_ = last.index;
  gauge_->committed = handed_out_.value();
  sessions_->free_after(last.index);
  return got;
}

void group_replica::forget_superseded() {
  std::erase_if(snapshots_.old, [this](const replica_snapshots::superseded& x) {
    if (snapshots_.persisted < x.log_restart || snapshots_.applied < x.loaded)
      return false;
    for (const auto& file : x.files)
      send(storage_->snapshots, snapshot_forget{how_.descriptor.group, file});
    return true;
  });
}

void group_replica::load_snapshot(const kept_snapshot& from) {
  const auto open = [store = storage_->store, group = how_.descriptor.group, from] {
    return store->open(group, from);
  };
  // A replica that the cluster has opened stops, and is opened again. The program's own can't be.
  const auto await_room = [node = node_, storage = storage_,
                           may_wait = !is_managed(how_.descriptor.generation)] {
    constexpr std::chrono::milliseconds pause{100};
    constexpr int pauses_per_attempt = 20;
    storage->room.note_no_room_for_file(0);
    if (!may_wait || !node->environment->pause)
      return false;
    for (int i = 0; i < pauses_per_attempt && !node->is_stopping; ++i)
      node->environment->pause(pause);
    return !node->is_stopping;
  };
  send(machine(), machine_restore{from.at.last.index, from.wall_ns, open, await_room});
}

} // namespace caucus
