// Another part of wal_writer: what replicas send becomes part of the next batch.

#include "actors/storage/wal_writer.hpp"
#include "base/assert.hpp"
#include "base/prefetch.hpp"

namespace caucus {

namespace {

/// Only the first bytes: the CPU loads the rest of a large one by itself.
void prefetch_payload(const raft::entry& x) {
  constexpr size_t bytes_max = 256;
  prefetch(x.body.payload.data(), std::min(x.body.payload.size(), bytes_max));
}

/// At least what the entries take in the log.
uint64_t entry_bytes_of(const wal_append& x) {
  uint64_t bytes = x.installed ? x.installed->bytes.size() : 0;
  for (const auto& entry : x.batch.entries)
    bytes += entry->cost();
  return bytes;
}

} // namespace

void wal_writer::on_append_all(wal_append_all& turn) {
  for (const auto& x : turn.all) {
    log_->prefetch(x.group);
    prefetch(x.batch.entries.data());
  }
  for (const auto& x : turn.all)
    if (!x.batch.entries.empty())
      prefetch(x.batch.entries.front().get());
  for (size_t i = 0; i < turn.all.size() && !has_failed_; ++i) {
    if (i + 1 < turn.all.size() && !turn.all[i + 1].batch.entries.empty())
      prefetch_payload(*turn.all[i + 1].batch.entries.front());
    stage_or_hold(turn.all[i], turn.dispatcher);
  }
  if (!is_armed_ && must_sync_ && !has_failed_ && mailbox().empty())
    flush();
  else
    arm_if_sync_is_due();
}

void wal_writer::on_append(wal_append& x) {
  stage_or_hold(x, {});
  arm_if_sync_is_due();
}

void wal_writer::arm_if_sync_is_due() {
  if (must_sync_ && !has_failed_)
    arm();
}

void wal_writer::stage_or_hold(wal_append& x, const persisted_address& dispatcher) {
  if (!held_counts_.contains(x.group) && make_room_for(x)) {
    stage(x, dispatcher);
  } else if (!has_failed_) {
    ++held_counts_[x.group];
    held_.push_back({std::move(x), dispatcher});
  }
}

bool wal_writer::make_room_for(const wal_append& x) {
  // More in the batch that can't be written would make it one that no start accepts.
  if (is_full_ && log_->staged_bytes() >= batch_bytes_target)
    return false;
  const auto bytes = entry_bytes_of(x);
  if (bytes == 0)
    return true;
  const auto found = log_->make_room(bytes);
  if (found)
    return true;
  if (log_->is_fenced()) {
    fail(found.reason());
    return false;
  }
  tell_room(found);
  return x.group == hash_group(directory_name, node_->catalog_facts.mark());
}

result<void> wal_writer::reserve_for_held() {
  auto found = log_->reserve();
  return found && !held_.empty() ? log_->make_room(entry_bytes_of(held_.front().append)) : found;
}

void wal_writer::take_held() {
  // Marks first, since they make room.
  while (!held_marks_.empty() && !has_failed_ && log_->staged_bytes() < batch_bytes_target) {
    const auto next = std::move(held_marks_.front());
    held_marks_.pop_front();
    stage(next);
  }
  while (!held_.empty() && !has_failed_ && make_room_for(held_.front().append)) {
    auto next = std::move(held_.front());
    held_.pop_front();
    if (--held_counts_[next.append.group] == 0)
      held_counts_.erase(next.append.group);
    stage(next.append, next.dispatcher);
    arm_if_sync_is_due();
  }
  for (const auto& x : std::exchange(held_releases_, {}))
    release(x);
}

void wal_writer::stage(wal_append& x, const persisted_address& dispatcher) {
  const auto before = log_->staged_bytes();
  try {
    log_->add(x.group, x.batch, x.installed ? &*x.installed : nullptr);
  } catch (const invariant_violation& broken) { // Of this group alone; nothing was staged.
    send(x.replica, group_fault{{errc::invariant_violated, broken.what()}});
    return;
  }
  const auto added = log_->staged_bytes() - before;
  node_->metrics->log_bytes.fetch_add(added, std::memory_order_relaxed);
  // A commit index alone is a hint for the next start that nobody waits for: it goes with
  // whatever is written next. Else every command would cost the disk a second write.
  if (!x.batch.must_sync && log_->staged_bytes() < batch_bytes_target)
    return;
  add_waiting(x, dispatcher);
  must_sync_ = must_sync_ || x.batch.must_sync;
  if (log_->staged_bytes() < batch_bytes_target) {
    // What is large by itself isn't merged with what may be behind it: their syncs overlap.
    if (added >= overlapping_bytes_min && may_overlap())
      begin_commit();
    return;
  }
  flush();
  // What can't be written yet keeps this thread, and so the next in the mailbox, waiting.
  while (!under_way_.empty() && log_->staged_bytes() >= batch_bytes_target) {
    end_commit();
    flush();
  }
}

void wal_writer::add_waiting(wal_append& x, const persisted_address& dispatcher) {
  auto& lists = waiting_.replicas;
  auto list = std::ranges::find_if(
    lists, [&](const auto& y) { return y.dispatcher.actor() == dispatcher.actor(); });
  if (list == lists.end())
    list = lists.insert(list, {dispatcher, {}});
  // One acknowledgement for each replica, with its newest batch: sequences of one replica ascend.
  auto& all = list->persisted.all;
  if (!all.empty() && all.back().replica == x.replica)
    all.back().message.upto = x.batch.seq;
  else
    all.push_back({std::move(x.replica), {x.batch.seq}});
}

void wal_writer::on_mark(const wal_mark& x) {
  if (is_full_ && log_->staged_bytes() >= batch_bytes_target)
    held_marks_.push_back(x);
  else
    stage(x);
}

void wal_writer::stage(const wal_mark& x) {
  try {
    log_->add(x.group, x.mark);
  } catch (const invariant_violation& broken) {
    send(x.replica, group_fault{{errc::invariant_violated, broken.what()}});
    return;
  }
  waiting_.marked.push_back({x.replica, x.mark.snapshot.at.last});
  must_sync_ = true;
  arm();
}

} // namespace caucus
