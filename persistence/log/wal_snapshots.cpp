// What a log says about snapshots, and from where on it needs to be kept.

#include "base/assert.hpp"
#include "persistence/log/wal_state.hpp"
#include "persistence/records/group_records.hpp"

namespace caucus::persistence {

wal::state::known_group* wal::state::writable(group_id group) {
  auto* const found = groups.find(group);
  if (found == nullptr && deleted.contains(group))
    return nullptr;
  CAUCUS_ASSERT_MSG(found != nullptr, "group " + std::to_string(group.value()));
  CAUCUS_ASSERT(found->damage.empty());
  return found;
}

void wal::add(group_id group, const snapshot_mark& mark) {
  auto& st = *state_;
  auto* known = st.writable(group);
  if (known == nullptr)
    return;
  const auto last = mark.snapshot.at.last;
  const bool cuts = mark.begins_after.last.index > known->begins_after.last.index;
  CAUCUS_ASSERT(!cuts || mark.begins_after.last.index <= std::min(last.index, known->last));
  if (!cuts && mark.snapshot.bytes.empty() && find(known->snapshots, last) != nullptr)
    return; // With its bytes it is written again: what was there may have rotted.
  st.stage(*known, {.mark = {mark.snapshot, cuts ? mark.begins_after : known->begins_after}});
}

void wal::state::stage(known_group& group, const snapshot_record& x) {
  const auto id = group.descriptor.group;
  const auto& [snapshot, begins_after] = x.mark;
  const auto last = snapshot.at.last;
  CAUCUS_ASSERT(last.index != index_t{} && last.term != term_t{});
  CAUCUS_ASSERT(snapshot.bytes.size() <= small_snapshot_bytes_max);
  CAUCUS_ASSERT(snapshot.is_small || snapshot.bytes.empty());
  // Of a small one that is known its bytes needn't be given again to cut the log.
  const bool has_bytes =
    snapshot.is_small && (!snapshot.bytes.empty() || find(group.snapshots, last) == nullptr);
  auto kept = group.snapshots;
  if (!keep(kept, snapshot, begins_after.last.index))
    return;
  const auto begin = buffer.bytes();
  const auto record =
    buffer.add(has_bytes ? record_kind::small_snapshot : record_kind::snapshot_mark, id,
               group.descriptor.uid, encode_body(x));
  const auto bytes = static_cast<uint32_t>(buffer.bytes() - begin);
  if (x.restarts)
    changes.restart(id, begins_after.last);
  else
    changes.compact(id, begins_after.last);
  if (has_bytes)
    changes.keep_snapshot(id, last.index, record, bytes);
  changes.drop_snapshots(id, kept.back().at.last.index, kept.front().at.last.index);
  adopt(group, std::move(kept));
  group.begins_after = begins_after;
  count_mark(group, last, bytes);
}

void wal::state::adopt(known_group& group, std::vector<kept_snapshot> snapshots) {
  for (auto& x : snapshots) {
    const auto* before = find(group.snapshots, x.at.last);
    x.place = before ? before->place : record_place{};
    x.bytes = {};
  }
  for (auto& x : group.snapshots)
    if (find(snapshots, x.at.last) == nullptr)
      usage.drop(x.place);
  group.snapshots = std::move(snapshots);
}

void wal::state::count_mark(known_group& group, raft::entry_id last, size_t bytes) {
  for (auto& x : group.snapshots)
    if (x.at.last == last
        && !x.is_small) // A small one is where its bytes are; the index counts it.
      usage.replace(x.place, place_of(bytes));
  if (group.begins_after.last.index)
    usage.replace(group.places.begin, place_of(0));
}

} // namespace caucus::persistence
