// The part of group_replica that makes and keeps snapshots. Their bytes are the snapshotter's.

#include "actors/group/group_replica.hpp"

namespace caucus {

using persistence::kept_snapshot;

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
  if (const auto* found = find_for_reader(index_t{asked.index}))
    what.known = *found;
  *what.who = std::move(who);
  send(storage_->snapshots, std::move(what));
}

snapshot_group group_replica::named_group() const {
  return {how_.descriptor.group, how_.descriptor.name};
}

void group_replica::make_snapshot_if_due() {
  // Not of a machine that still executes again what the log has: that one would be out of date.
  const bool is_there = handed_out_ >= how_.recovered_last.index;
  const auto& schedule = snapshots_.schedule;
  if (is_there && !snapshots_.is_making && schedule.is_due(waited_ns_)
      && (schedule.is_overdue() || !has_peer_behind(snapshots_.newest().index)))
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
  if (fault_)
    return;
  if (snapshots_.is_making)
    return hurry_sync();
  snapshots_.is_view_for_peer = std::exchange(snapshots_.peer_waits, false);
  const bool needs_file =
    snapshots_.is_view_for_peer || !snapshots_.callers.empty() || keeps_files();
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
      newest != index_t{} && handed_out_ <= newest && !is_newest_misplaced(needs_file)) {
    end_snapshot(newest_snapshot()); // Nothing new: spares the machine a copy.
    return;
  }
  snapshots_.is_making = true;
  refresh_now();
  snapshots_.schedule.begin(waited_ns_);
  send(machine(), machine_take_view{.may_save = true, .needs_image = needs_file});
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
  snapshots_.is_saved = snapshots_.is_view_saved = x.saved_bytes.has_value();
  if (!*x.image && !x.saved_bytes) {
    snapshots_.schedule.turn_off();
    end_snapshot(failed_outcome(errc::snapshot_failed, "the state machine has no snapshots"));
    return;
  }
  const auto newest = snapshots_.newest().index;
  const bool is_of_database =
    x.saved_bytes || (x.index == newest && snapshots_.is_newest_in_database());
  if (x.index < newest || (x.index == newest && !is_of_database)) {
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
  send(storage_->snapshots, snapshot_make{{named_group(), std::move(at), x.wall_ns, *x.image, false,
                                           x.saved_bytes, is_of_database},
                                          replica_actor{this}});
  snapshots_.awaits_sync = !*x.image;
  hurry_sync();
}

void group_replica::on_snapshot_made(const group_snapshot_made& x) {
  if (healing_ == healing::setting_aside)
    return on_set_aside(x.made);
  snapshots_.awaits_sync = false;
  if (!x.made) {
    node_->log().warning("group=" + how_.descriptor.name + " event=snapshot_failed reason=\""
                         + to_string(x.made.reason()) + "\"");
    end_snapshot(failed_outcome(errc::snapshot_failed, to_string(x.made.reason())));
    return;
  }
  auto made = *x.made;
  const auto last = made.snapshot.at.last;
  const bool is_remade =
    last == snapshots_.newest() && (snapshots_.is_view_saved || snapshots_.is_newest_in_database());
  // A newer one was installed meanwhile: it stays (N-09, S-52).
  if (fault_ || (last.index <= snapshots_.newest().index && !is_remade)) {
    if (last != snapshots_.newest())
      forget_file(last);
    end_snapshot(failed_outcome(errc::snapshot_failed, "a newer snapshot was installed meanwhile"));
    return;
  }
  snapshots_.schedule.finish(made.bytes);
  snapshots_.newest_bytes = made.bytes;
  take_extra_file(made);
  const bool is_in_database = made.snapshot.is_in_database;
  if (is_remade) { // The log knows it.
    if (is_in_database)
      drop_kept_files();
    else
      snapshots_.kept.front().is_in_database = false;
    return end_snapshot(newest_snapshot());
  }
  // The log stays back to the one before: if this one turns out to be damaged, that is the way. The
  // database has no older state, so there only a peer can need those entries.
  const auto previous =
    snapshots_.kept.empty() ? raft::snapshot_boundary{} : snapshots_.kept.front().at;
  const bool keeps_one =
    node_->options.snapshots_kept == 1 || (is_in_database && !has_peer_behind(last.index));
  mark(made.snapshot, keeps_one ? made.snapshot.at : previous);
}

void group_replica::forget_file(raft::entry_id last) {
  if (snapshots_.find_extra(last.index) == nullptr)
    send(storage_->snapshots, snapshot_forget{how_.descriptor.group, last});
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
      forget_file(last);
  auto& kept = snapshots_.kept;
  kept.insert(kept.begin(), std::move(newest));
  if (snapshots_.is_newest_in_database())
    drop_kept_files();
  const auto wanted = static_cast<size_t>(node_->options.snapshots_kept);
  while (kept.size() > std::min(wanted, persistence::snapshots_kept)
         || kept.back().at.last.index < snapshots_.marking_cuts.upto) {
    if (kept.back().has_file())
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
  review_schedule();
  if (told.kind == outcome_kind::committed)
    keep_for_callers();
  else
    snapshots_.peer_waits = false;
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
  } else if (!late.empty() || snapshots_.stop_ticket || snapshots_.peer_waits) {
    snapshots_.callers = std::move(late);
    make_snapshot();
  }
}

} // namespace caucus
