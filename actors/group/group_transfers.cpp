// Another part of group_replica: the snapshots that it sends, receives and has its machine load.

#include "actors/group/group_replica.hpp"
#include "actors/storage/snapshot_store.hpp"
#include "base/assert.hpp"

#include <format>

namespace caucus {

using persistence::kept_snapshot;

void group_replica::send_snapshot(const raft::snapshot_wanted& wanted) {
  if (healing_ != healing::none) // Its snapshots may have the wrong state.
    return;
  // What was compacted, a snapshot goes beyond: the newest is the one that helps most. But who has
  // lost its state may have compacted more than we have. It asks again from time to time.
  if (const auto* found = find_or_make_file(wanted.at_least))
    send(storage_->snapshots, snapshot_send{named_group(), wanted.to, *found, replica_actor{this}});
}

// Whoever asks for one again gets the older one, or the one that is made now: without it a peer
// would be offered the damaged one until the log has grown (E-11).
void group_replica::on_snapshot_damaged(const group_snapshot_damaged& x) {
  auto& kept = snapshots_.kept;
  const auto* found = persistence::find(kept, x.last);
  const auto* extra = snapshots_.find_extra(x.last.index);
  if (fault_ || (extra == nullptr && (found == nullptr || found->is_in_database)))
    return;
  node_->log().warning("group=" + how_.descriptor.name
                       + " event=snapshot_damaged index=" + std::to_string(x.last.index.value())
                       + " reason=\"" + to_string(x.reason) + "\"");
  if (extra != nullptr) { // The peer's next request makes another one.
    snapshots_.extra.erase(snapshots_.extra.begin() + (extra - snapshots_.extra.data()));
    return forget_file(x.last);
  }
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
  const auto newest = snapshots_.newest().index;
  const bool waits = x.can_wait && snapshots_.is_saved && !keeps_files() && has_peer_behind(newest);
  if ((x.last > newest && !waits) || !storage_->room.is_there())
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
  if (!rest || rest->is_small)
    return;
  if (const auto* known = persistence::find(snapshots_.kept, rest->at.last);
      known != nullptr && !known->is_in_database)
    return;
  // The core didn't need it. The one that is being made may be the same file.
  if (snapshots_.is_making)
    snapshots_.unwanted.push_back(rest->at.last);
  else
    forget_file(rest->at.last);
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
  snapshots_.is_saved = false; // Until the machine says so again.
  review_schedule();
  drop_extra_files(last); // They may have a wrong state.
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
      forget_file(file);
    return true;
  });
}

void group_replica::load_snapshot(const kept_snapshot& from) {
  const auto tell = [node = node_, name = how_.descriptor.name](uint64_t bytes, uint64_t of) {
    node->log().info(
      std::format("group={} event=loading_snapshot bytes={} of={}", name, bytes, of));
  };
  const auto open = [store = storage_->store, group = how_.descriptor.group, from, tell,
                     is_shard = how_.is_shard]() -> result<std::unique_ptr<snapshot_source>> {
    if (auto room = is_shard ? store->check_room_for_copy(group, from) : result<void>{}; !room)
      return room.reason();
    return store->open(group, from, tell);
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
  machine_restore order{from.at.last, from.wall_ns, open, await_room};
  if (from.is_in_database)
    order.open = nullptr;
  send(machine(), std::move(order));
}

} // namespace caucus
