#include "persistence/log/log_rescue.hpp"

#include "persistence/records/entries_codec.hpp"
#include "persistence/records/node_records.hpp"

#include <algorithm>

namespace caucus::persistence {

namespace {

/// So many that the index makes a row of each record: between two of them there may be damage.
constexpr uint32_t row_of_its_own = uint32_t{64} << 10;

/// How far the log goes without a hole behind this entry.
index_t reach_from(const group_log& log, index_t begin) {
  auto reached = begin;
  for (const auto* row = log.find_row(begin + 1); row != nullptr; row = log.find_row(reached + 1))
    reached = row->last;
  return reached;
}

/// Adds those of first..last that the record at `offset` has.
result<void> read_entries(file& segment, uint64_t offset, index_t first, index_t last,
                          std::vector<raft::entry_ptr>& into) {
  std::vector<std::byte> bytes(record_header_bytes);
  if (auto done = segment.read_at(offset, bytes); !done)
    return std::move(done).reason();
  const auto header = decode_record_header(bytes);
  bytes.resize(header ? header->bytes : 0);
  if (auto done = segment.read_at(offset, bytes); !done)
    return std::move(done).reason();
  const auto owner = std::make_shared<std::vector<std::byte>>(std::move(bytes));
  entries_cursor cursor{std::span{*owner}.subspan(std::min(owner->size(), record_header_bytes))};
  while (cursor.next())
    if (cursor.id().index >= first && cursor.id().index <= last)
      into.push_back(cursor.make(owner));
  return {};
}

} // namespace

void log_rescue::on_problem(const log_problem& x) {
  problems_.push_back(x);
  if (x.hides_records)
    for (auto& [id, group] : groups_)
      doubt(group);
}

void log_rescue::doubt(group_state& group) {
  if (group.is_alone || group.sure_upto)
    return;
  group.sure_upto = std::min(group.hard ? group.hard->commit : index_t{}, group.log.last());
  group.had_doubts = true;
}

/// Entries from `first` on, of this term, are the next that can be read. If the one before them is
/// of the same term, then so is all that leads to it (thesis 3.5). Else what was known behind the
/// last committed entry may have been overwritten: kept, it would be executed as if it were agreed.
void log_rescue::settle(group_state& group, index_t first, term_t term) {
  const auto sure = std::max(*std::exchange(group.sure_upto, {}), group.log.begins_after().index);
  const auto before = first - 1;
  if (before > group.log.last())
    group.commit_max = std::min(group.commit_max, sure); // What is kept ends here, perhaps wrongly.
  else if (before > sure && group.log.term_at(before) != term)
    group.log.truncate(sure + 1, rows_);
}

/// A snapshot says what is committed, and so whether what is known is it.
void log_rescue::compare(group_state& group, raft::entry_id committed) {
  auto& sure = group.sure_upto;
  if (!sure || committed.index <= *sure || committed.index > group.log.last())
    return;
  if (group.log.term_at(committed.index) == committed.term)
    sure = committed.index;
  else
    group.log.truncate(std::max(*sure, group.log.begins_after().index) + 1, rows_);
}

void log_rescue::on_record(const surveyed_record& x) {
  if (!x.header.group)
    return x.is_sound ? take_node_record(x) : void();
  if (!only_.empty() && !only_.contains(x.header.group))
    return;
  if (tombstones_.contains(x.header.group))
    return;
  if (x.header.kind == record_kind::group_deleted)
    return x.is_sound ? take_deleted(x) : void();
  auto& group = meet(x);
  if (!x.is_sound && x.header.kind == record_kind::group_created)
    forget_others(group, x.header.uid);
  if (group.log.uid() != x.header.uid)
    return;
  if (!x.is_sound) {
    if (x.header.kind == record_kind::set_apart)
      group.source = nullptr; // All was written before it.
    ++group.damaged_records;
    doubt(group);
    return;
  }
  ++group.records;
  switch (x.header.kind) {
    case record_kind::entries:
    case record_kind::moved: return take_entries(group, x);
    case record_kind::truncation:
      return take_truncation(group, index_t{decode_numbers(x.body, 1)->front()});
    case record_kind::snapshot_mark:
    case record_kind::small_snapshot: return take_snapshot(group, x);
    case record_kind::checkpoint: return take_checkpoint(group, x);
    case record_kind::hard_state: group.hard = decode_hard_state(x.body); return;
    case record_kind::set_apart:
      group.set_apart = *decode_text(x.body);
      group.source = nullptr;
      return;
    default: return;
  }
}

void log_rescue::take_node_record(const surveyed_record& x) {
  if (x.header.kind == record_kind::founding)
    founding_ = *decode_founding(x.body);
  else if (x.header.kind == record_kind::peer_forgotten)
    peers_.erase(node_id{decode_numbers(x.body, 1)->front()});
  else if (x.header.kind == record_kind::peer_identity) {
    const auto numbers = *decode_numbers(x.body, 2);
    peers_[node_id{numbers[0]}] = directory_id{numbers[1]};
  }
}

void log_rescue::take_deleted(const surveyed_record& x) {
  if (const auto found = groups_.find(x.header.group); found != groups_.end()) {
    found->second.log.clear(rows_);
    groups_.erase(found);
  }
  tombstones_[x.header.group] = *decode_group_tombstone(x.header.group, x.body);
}

log_rescue::group_state& log_rescue::meet(const surveyed_record& x) {
  const bool is_created = x.is_sound && x.header.kind == record_kind::group_created;
  const auto found = groups_.find(x.header.group);
  auto& group = found != groups_.end()
                  ? found->second
                  : groups_.emplace(x.header.group, group_state{.log = {x.header.uid, is_created}})
                      .first->second;
  if (is_created)
    begin(group, x);
  return group;
}

/// What another replica had isn't this one's.
void log_rescue::forget_others(group_state& group, replica_uid uid) {
  if (group.log.uid() == uid)
    return;
  group.log.clear(rows_);
  group = {.log = {uid, true}};
}

void log_rescue::begin(group_state& group, const surveyed_record& created) {
  forget_others(group, created.header.uid);
  auto source = std::move(group.source);
  if (!source && group.records != 0)
    source = std::make_unique<group_state>(std::move(group));
  else
    group.log.clear(rows_);
  group = {.log = {created.header.uid, true}, .source = std::move(source)};
  group.descriptor =
    decode_group_descriptor(created.header.group, created.header.uid, created.body);
  group.is_alone = group.descriptor->members.voters.size() == 1;
}

void log_rescue::take_entries(group_state& group, const surveyed_record& x) {
  entries_cursor cursor{x.body};
  log_changes changes;
  if (x.header.kind == record_kind::moved)
    changes.move(x.header.group, 0, row_of_its_own);
  else
    changes.append(x.header.group, 0, row_of_its_own);
  while (cursor.next()) {
    changes.extend(cursor.id());
    group.is_alone &= cursor.kind() != raft::entry_kind::configuration;
  }
  const auto& change = changes.items.front();
  const auto runs = changes.runs_of(change);
  const auto& log = group.log;
  if (x.header.kind == record_kind::moved) {
    // What fills a gap must lead on from what was there before the damage.
    const bool is_bridge = group.had_doubts && change.first > log.begins_after().index + 1
                           && !log.term_at(change.first) && log.term_at(change.first - 1)
                           && log.term_at(change.first - 1) != runs.front().term;
    if (log.agrees(change, runs) && !is_bridge)
      group.log.move(change, runs, x.at, rows_);
  } else if (change.first > log.begins_after().index) {
    if (group.sure_upto)
      settle(group, change.first, runs.front().term);
    if (group.log.would_leave_gap(change.first))
      group.log.end_at(change.first - 1); // What was there is lost.
    group.log.append(change, runs, x.at, rows_);
  }
}

void log_rescue::take_truncation(group_state& group, index_t from) {
  if (from > group.log.begins_after().index)
    group.log.truncate(from, rows_);
}

void log_rescue::take_snapshot(group_state& group, const surveyed_record& x) {
  const bool has_bytes = x.header.kind == record_kind::small_snapshot;
  const auto owner = std::make_shared<shared_bytes>(shared_bytes::copy_of(x.body));
  auto found = *decode_snapshot_record(owner->span(), has_bytes, owner);
  const auto begin = found.mark.begins_after.last;
  if (found.restarts)
    group.log.restart(begin, rows_);
  else
    group.log.compact(begin, rows_);
  compare(group, found.mark.snapshot.at.last);
  const auto* known = find(group.snapshots, found.mark.snapshot.at.last);
  if (found.mark.snapshot.is_small && !has_bytes && known == nullptr)
    return; // Its bytes are lost.
  if (known != nullptr && found.mark.snapshot.is_small && !has_bytes)
    found.mark.snapshot.bytes = known->bytes;
  keep(group.snapshots, std::move(found.mark.snapshot), group.log.begins_after().index);
}

void log_rescue::take_checkpoint(group_state& group, const surveyed_record& x) {
  auto found = *decode_group_checkpoint(x.header.group, x.header.uid, x.body);
  group.descriptor = std::move(found.descriptor);
  group.hard = found.hard;
  group.log.compact(found.begins_after.last, rows_);
  group.log.end_at(std::max(found.last, group.log.last()));
  for (auto& snapshot : found.snapshots)
    if (!snapshot.is_small && find(group.snapshots, snapshot.at.last) == nullptr)
      keep(group.snapshots, std::move(snapshot), group.log.begins_after().index);
}

log_rescue::group_outcome log_rescue::outcome_of(const group_state& group) {
  group_outcome x;
  x.name = group.descriptor ? group.descriptor->name : "";
  x.damaged_records = group.damaged_records;
  x.set_apart = group.set_apart;
  // Of the places where a log can begin, that from which it leads furthest, or further back.
  if (!group.log.begins_after().index)
    x.kept = reach_from(group.log, {});
  for (const auto& snapshot : group.snapshots) {
    const auto begin = snapshot.at.last.index;
    const auto reached = reach_from(group.log, begin);
    if (reached > x.kept || (reached == x.kept && begin < x.begins_after)) {
      x.kept = reached;
      x.begins_after = begin;
    }
  }
  if (x.kept < group.log.last()) {
    x.lost_first = x.kept.value() + 1;
    x.lost_last = group.log.last().value();
  }
  return x;
}

std::map<group_id, log_rescue::group_outcome> log_rescue::groups() const {
  std::map<group_id, group_outcome> outcomes;
  for (const auto& [id, group] : groups_)
    if (finished(group).descriptor)
      outcomes[id] = outcome_of(finished(group));
  return outcomes;
}

uint64_t log_rescue::orphans() const {
  uint64_t count = 0;
  for (const auto& [id, group] : groups_)
    count += finished(group).descriptor ? 0 : finished(group).records;
  return count;
}

std::vector<snapshot_name> log_rescue::snapshot_files() const {
  std::vector<snapshot_name> files;
  for (const auto& [id, group] : groups_)
    for (const auto& snapshot : finished(group).snapshots)
      if (finished(group).descriptor && !snapshot.is_small)
        files.push_back({id, snapshot.at.last});
  return files;
}

result<void> log_rescue::write(directory& from, wal& into) const {
  if (founding_.id)
    into.add(founding_);
  for (const auto& [node, directory] : peers_)
    into.add(peer_identity{node, directory});
  for (const auto& [id, tombstone] : tombstones_) {
    group_descriptor gone{.group = id, .generation = tombstone.generation, .name = tombstone.name};
    gone.uid = replica_uid{1};
    into.add(gone); // A name's next generation must be greater.
    into.add_deleted(id);
  }
  for (const auto& [id, group] : groups_)
    if (finished(group).descriptor)
      if (auto done = write_group(*finished(group).descriptor, from, into); !done)
        return done;
  return into.commit(true);
}

raft::persist_batch log_rescue::state_of(const group_state& group, const group_outcome& outcome,
                                         const kept_snapshot* begin) {
  raft::persist_batch state;
  auto newest = group.log.term_at(outcome.kept);
  if (begin != nullptr) {
    state.snapshot = begin->at.last;
    newest = std::max(newest, begin->at.last.term);
  }
  auto hard = group.hard.value_or(raft::hard_state{});
  // The record that began the last entry's term is lost. It had a leader, so that a second vote in
  // it can't make another.
  if (newest > hard.term)
    hard = {newest, {}, hard.commit, hard.time_lag_ns};
  // Less is a hint that lags; more would execute what may have been overwritten.
  hard.commit = std::min({hard.commit, group.commit_max, group.sure_upto.value_or(hard.commit)});
  if (hard != raft::hard_state{})
    state.hard = hard;
  return state;
}

result<void> log_rescue::write_group(const group_descriptor& known, directory& from,
                                     wal& into) const {
  const auto id = known.group;
  const auto found = groups_.find(id);
  if (found == groups_.end()) {
    into.add(known);
    return {};
  }
  const auto& group = finished(found->second);
  const auto outcome = outcome_of(group);
  into.add(group.descriptor.value_or(known));
  const kept_snapshot* begin = nullptr;
  for (const auto& snapshot : group.snapshots)
    if (snapshot.at.last.index == outcome.begins_after)
      begin = &snapshot;
  into.add(id, state_of(group, outcome, begin), begin);
  for (const auto& snapshot : group.snapshots)
    if (&snapshot != begin)
      into.add(id, snapshot_mark{snapshot, {}});
  return write_entries(id, group, outcome, from, into);
}

result<void> log_rescue::write_entries(group_id id, const group_state& group,
                                       const group_outcome& outcome, directory& from, wal& into) {
  for (const auto& row : group.log.rows()) {
    const auto first = std::max(row.first, outcome.begins_after + 1);
    const auto last = std::min(row.last, outcome.kept);
    if (first > last)
      continue;
    auto content = from.open(segment_name(row.batch.segment));
    if (!content)
      return std::move(content).reason();
    raft::persist_batch batch;
    for (size_t i = 0; i < row.records.size(); ++i)
      if (auto done = read_entries(**content, row.records[i], first, last, batch.entries); !done)
        return done;
    if (batch.entries.size() != last.value() - first.value() + 1)
      return error{errc::wal_corrupt, segment_name(row.batch.segment) + " has changed meanwhile"};
    into.add(id, batch);
    if (auto done = into.commit(false); !done)
      return done;
  }
  return {};
}

} // namespace caucus::persistence
