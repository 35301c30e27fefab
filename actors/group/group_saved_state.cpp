// Another part of group_replica: the snapshots of a shard whose state is in the database, and the
// files that it makes of them on demand (ADR 0083).

#include "actors/group/group_replica.hpp"

#include <ranges>

namespace caucus {

namespace {

/// A backup of a cluster first makes all snapshots, and then reads one after the other.
constexpr int minutes_for_callers = 60;
/// A transfer or reading that has begun has the file open. This is the time to resume it.
constexpr int minutes_after_use = 2;
constexpr size_t extra_files_max = 2;

} // namespace

void group_replica::on_state_saved(group_state_saved) {
  // A state that was saved before has been copied from files that are damaged or gone.
  const bool is_copy = std::exchange(snapshots_.is_saved, true);
  send(storage_->snapshots, snapshot_sync{.can_wait = !is_copy});
  review_schedule();
  make_snapshot_if_due();
}

// Nobody else can refill the only voter. More than two snapshots are kept as backups.
bool group_replica::keeps_files() const {
  const auto self = node_->options.id;
  return node_->options.snapshots_kept > persistence::snapshots_kept
         || std::ranges::all_of(members_->voters, [self](node_id x) { return x == self; });
}

bool group_replica::has_checked_last_copy(const membership::change_request& change) {
  if (!snapshots_.is_newest_in_database() || members_->voters.size() < 2 || members_->is_joint())
    return true;
  const auto next = membership::plan_change(*members_, change);
  if (!next || next->voters.size() != 1)
    return true;
  if (!next->voters.contains(node_->options.id))
    return false;
  return find_or_make_file(how_.core.describe().first - 1) != nullptr;
}

void group_replica::review_schedule() {
  snapshots_.schedule.set_cheap(snapshots_.is_saved && !keeps_files());
  snapshots_.schedule.set_urgent(is_newest_misplaced(keeps_files()));
}

bool group_replica::is_newest_misplaced(bool needs_file) {
  if (snapshots_.is_newest_in_database())
    return keeps_files()
           || (needs_file && snapshots_.find_extra(snapshots_.newest().index) == nullptr);
  return snapshots_.is_saved && !keeps_files()
         && (handed_out_ > snapshots_.newest().index
             || (!snapshots_.kept.empty() && snapshots_.kept.front().has_file()));
}

// A peer that has lost its state still acknowledges entries.
bool group_replica::has_peer_behind(index_t last) const {
  return std::ranges::any_of(snapshots_.extra, &replica_snapshots::extra_file::is_for_peer)
         || std::ranges::any_of(how_.core.describe().peers,
                                [last](const auto& x) { return x.match < last; });
}

void group_replica::hurry_sync() {
  const bool is_awaited = snapshots_.stop_ticket || snapshots_.peer_waits
                          || !snapshots_.late_callers.empty() || heals_after_snapshot_
                          || !storage_->room.is_there();
  if (is_awaited && std::exchange(snapshots_.awaits_sync, false))
    send(storage_->snapshots, snapshot_sync{});
}

void group_replica::take_extra_file(made_snapshot& made) {
  for (auto& x : snapshots_.extra)
    if (x.bytes > 2 * made.bytes) // Much was erased since.
      x.minutes_left = std::min(x.minutes_left, minutes_after_use);
  if (!made.snapshot.has_file())
    return;
  std::erase_if(snapshots_.extra,
                [&](const auto& x) { return x.snapshot.at.last == made.snapshot.at.last; });
  const bool has_waited = std::exchange(snapshots_.peer_waits, false);
  if (snapshots_.is_view_saved && !keeps_files()) {
    add_extra_file(
      {made.snapshot, made.bytes, minutes_after_use, snapshots_.is_view_for_peer || has_waited});
    made.snapshot.is_in_database = true;
  }
}

void group_replica::add_extra_file(replica_snapshots::extra_file added) {
  auto& extra = snapshots_.extra;
  extra.push_back(std::move(added));
  if (extra.size() > extra_files_max) {
    const auto oldest = extra.front().snapshot.at.last;
    extra.erase(extra.begin());
    forget_file(oldest);
  }
  if (!std::exchange(snapshots_.looks_at_files, true))
    delayed_send(this, std::chrono::minutes{1}, group_look_at_files{});
}

void group_replica::drop_kept_files() {
  for (auto& x : snapshots_.kept) {
    if (!x.has_file())
      continue;
    const auto last = x.at.last;
    if (last.index == snapshots_.told_to_callers && snapshots_.find_extra(last.index) == nullptr)
      add_extra_file({x, snapshots_.newest_bytes, minutes_for_callers});
    x.is_in_database = true;
    forget_file(last);
  }
}

void group_replica::drop_extra_files(raft::entry_id but) {
  for (const auto& x : std::exchange(snapshots_.extra, {}))
    if (x.snapshot.at.last != but)
      forget_file(x.snapshot.at.last);
}

const persistence::kept_snapshot* group_replica::find_for_peer(index_t at_least) {
  if (!snapshots_.is_newest_in_database())
    return snapshots_.newest().index >= at_least && !snapshots_.kept.empty()
             ? &snapshots_.kept.front()
             : nullptr;
  for (auto& x : snapshots_.extra | std::views::reverse)
    if (x.snapshot.at.last.index >= at_least) {
      x.minutes_left = std::max(x.minutes_left, minutes_after_use);
      x.is_for_peer = true;
      return &x.snapshot;
    }
  return nullptr;
}

const persistence::kept_snapshot* group_replica::find_or_make_file(index_t at_least) {
  if (const auto* found = find_for_peer(at_least))
    return found;
  snapshots_.peer_waits = snapshots_.is_saved || snapshots_.is_newest_in_database();
  if (!snapshots_.peer_waits || storage_->room.has_room_for_files())
    make_snapshot();
  return nullptr;
}

const persistence::kept_snapshot* group_replica::find_for_reader(index_t last) {
  if (auto* extra = snapshots_.find_extra(last)) {
    extra->minutes_left = minutes_after_use;
    return &extra->snapshot;
  }
  for (const auto& x : snapshots_.kept)
    if (x.at.last.index == last && !x.is_in_database)
      return &x;
  return nullptr;
}

void group_replica::keep_for_callers() {
  if (snapshots_.callers.empty())
    return;
  snapshots_.told_to_callers = snapshots_.newest().index;
  if (auto* extra = snapshots_.find_extra(snapshots_.told_to_callers))
    extra->minutes_left = minutes_for_callers;
}

void group_replica::on_look_at_files(group_look_at_files) {
  snapshots_.looks_at_files = false;
  // A snapshot that is being made may get the name of such a file.
  const bool may_drop = !snapshots_.is_making || snapshots_.awaits_sync;
  const bool has_room = storage_->room.is_there() && storage_->room.record_bytes_needed() == 0;
  for (auto& x : std::exchange(snapshots_.extra, {})) {
    if ((--x.minutes_left > 0 && has_room) || !may_drop)
      add_extra_file(std::move(x));
    else
      forget_file(x.snapshot.at.last);
  }
}

} // namespace caucus
