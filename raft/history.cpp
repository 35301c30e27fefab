// Two histories never both serve (ADR 0052).
//
// A voter whose disk was set back can vote twice in one term. Then two leaders make different
// entries with the same index and term. Their stamps differ, so a follower compares the stamp of
// the last entry that it seems to share with its leader. By induction that covers all entries
// before it.

#include "raft/core.hpp"
#include "raft/history_conflict.hpp"

#include <string>

namespace caucus::raft {

void core::stop_at_conflict(index_t at) const {
  throw history_conflict{"this replica and its group have different histories at entry "
                         + std::to_string(at.value())
                         + " or before: a node's disk was probably set back to an older copy"};
}

void core::stop_at_second_leader() const {
  throw history_conflict{"the group has two leaders in term " + std::to_string(term_.value())
                         + ": a node's disk was probably set back to an older copy"};
}

std::optional<int64_t> core::stamp_at(index_t index, const entry_stamp& looked_up) const {
  if (const auto in_memory = log_.stamp_at(index))
    return in_memory;
  if (looked_up.id.index == index && log_.terms().contains(looked_up.id))
    return looked_up.wall_ns;
  return std::nullopt;
}

// -- leader ---------------------------------------------------------------------

int64_t core::stamp_to_send(index_t index, const entry_stamp& looked_up) const {
  return stamp_at(index, looked_up).value_or(0);
}

/// Precondition: the entry before the peer's next one isn't compacted.
bool core::lacks_stamp_for_probe(const progress& peer) const noexcept {
  const auto prev = peer.next - 1;
  return prev > peer.match && !stamp_at(prev, peer.last_stamp).has_value();
}

bool core::wants_stamp_read(const progress& peer) const noexcept {
  return peer.state == progress_state::probe && !peer.is_paused && peer.next > log_.before().index
         && peer.next <= log_.last() && lacks_stamp_for_probe(peer) && !peer.is_read_failed
         && !is_reading_for(peer.id);
}

// -- follower -------------------------------------------------------------------

/// Precondition: our log has an entry with this index and term.
/// @returns false if our stamp has to be read from the disk first. The leader will ask again.
bool core::compare_stamp(node_id leader, const entry_stamp& theirs) {
  const auto index = theirs.id.index;
  if (theirs.wall_ns == 0)
    return true;
  if (const auto ours = stamp_at(index, std::get<follower_role>(role_).looked_up)) {
    if (*ours != 0 && *ours != theirs.wall_ns)
      stop_at_conflict(index);
    return true;
  }
  if (index <= matched_)
    return true;
  if (!is_reading_for(leader))
    read_log(leader, index, index, options_.append_bytes_max, output());
  return false;
}

/// What we have compacted is committed. So a leader's entry there is the one that our log begins
/// after, or an older one.
void core::compare_compacted(const append_entries& x) const {
  const auto before = log_.before();
  if (x.prev.index >= before.index)
    return;
  entry_stamp theirs{x.prev, x.prev_wall_ns};
  if (const auto count = std::min<uint64_t>(x.entries.size(), before.index - x.prev.index))
    theirs = {x.entries[count - 1]->id, x.entries[count - 1]->wall_ns};
  const auto ours_ns = log_.stamp_at(before.index).value_or(0);
  const bool are_stamped = ours_ns != 0 && theirs.wall_ns != 0;
  const bool differs =
    theirs.id.index == before.index
      ? theirs.id.term != before.term || (are_stamped && theirs.wall_ns != ours_ns)
      : theirs.id.term > before.term;
  if (differs)
    stop_at_conflict(theirs.id.index);
}

/// A snapshot holds only what is committed.
void core::compare_snapshot(const snapshot_installed& x) const {
  const auto last = x.at.last;
  if (last.index < log_.before().index)
    return;
  if (log_.terms().contains(last)) {
    const auto ours_ns = log_.stamp_at(last.index).value_or(0);
    if (ours_ns != 0 && x.wall_ns != 0 && ours_ns != x.wall_ns)
      stop_at_conflict(last.index);
  } else if (last.index <= commit_ || last.term < log_.terms().term_at(commit_)) {
    stop_at_conflict(std::min(last.index, commit_));
  }
}

void core::note_match(index_t upto) {
  matched_ = std::max(matched_, upto);
  auto& following = std::get<follower_role>(role_);
  if (following.awaits_match && matched_ >= commit_) {
    following.awaits_match = false;
    following.is_ask_due = !following.reads.empty();
  }
}

/// Whether our state will be the leader's once it has reached `index`. To commit more takes a
/// match.
bool core::shares_history_at(index_t index) const noexcept {
  return index > commit_ || matched_ >= commit_;
}

} // namespace caucus::raft
