// Another part of group_replica: the entries in whose place a leader sends a snapshot, because the
// peer might execute them differently.

#include "actors/group/group_replica.hpp"

namespace caucus {

void group_replica::withhold_entries(std::vector<raft::envelope>& messages) {
  if (how_.record->has_skips())
    withhold_skipped_entries(messages);
  // From the second snapshot on, the log's beginning is gone anyway.
  if (snapshots_.kept.size() != 1)
    return;
  const auto is_for_empty_peer = [](const raft::envelope& x) {
    const auto* append = std::get_if<raft::append_entries>(&x.body);
    return append != nullptr && append->prev.index == index_t{} && !append->entries.empty();
  };
  if (std::erase_if(messages, is_for_empty_peer) != 0)
    compact_to_newest_snapshot();
}

void group_replica::withhold_skipped_entries(std::vector<raft::envelope>& messages) {
  constexpr int64_t commit_wait_ns = 10'000'000'000;
  index_t skipped;
  std::erase_if(messages, [&](const raft::envelope& x) {
    const auto* append = std::get_if<raft::append_entries>(&x.body);
    if (append == nullptr)
      return false;
    const auto found = std::ranges::find_if(append->entries, [this](const auto& entry) {
      return !how_.record->skips_of(entry->id.index.value(), entry->wall_ns).empty();
    });
    if (found == append->entries.end())
      return false;
    if ((*found)->id.index <= handed_out_) {
      skipped = std::max(skipped, (*found)->id.index);
      return true;
    }
    // A new leader may need this peer to commit the entry, and has no snapshot before that.
    if (snapshots_.withholds_until_ns == 0)
      snapshots_.withholds_until_ns = waited_ns_ + commit_wait_ns;
    return waited_ns_ < snapshots_.withholds_until_ns;
  });
  if (skipped > snapshots_.newest().index)
    make_snapshot();
  else if (skipped != index_t{})
    compact_to_newest_snapshot();
}

void group_replica::compact_to_newest_snapshot() {
  step(raft::compact{snapshots_.newest().index, snapshots_.kept.front().wall_ns});
}

} // namespace caucus
