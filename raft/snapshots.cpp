// Compaction, and peers that need what was compacted. The bytes of a snapshot never pass here: the
// shell makes, sends and stores them, the core decides who needs one and what it changes in a log.

#include "base/assert.hpp"
#include "raft/core.hpp"

#include <algorithm>

namespace caucus::raft {

snapshot_boundary core::boundary_at(index_t index) const {
  CAUCUS_ASSERT(index >= log_.before().index && index <= commit_);
  return {{index, log_.terms().term_at(index)}, configurations_.as_of(index)};
}

void core::on(const compact& x) {
  if (x.upto > compactable_)
    compactable_ns_ = x.wall_ns;
  compactable_ = std::max(compactable_, x.upto);
  compact_log();
}

void core::compact_log() {
  const auto upto = std::min(compactable_, apply_.applied());
  if (upto <= log_.before().index)
    return;
  log_.compact(upto);
  configurations_.compact(upto);
  if (upto == compactable_ && compactable_ns_ != 0)
    log_.set_stamp_before(compactable_ns_);
}

// -- leader ---------------------------------------------------------------------

/// Asked for again from time to time, in case the shell, or the peer, has lost what it was doing.
bool core::wants_snapshot(const progress& peer) const noexcept {
  const bool is_behind = peer.next <= log_.before().index && peer.leaves_at == index_t{};
  const bool is_due = peer.state != progress_state::snapshot || ticks_ >= peer.snapshot_due_tick;
  return is_behind && is_due && peer.answered_lately();
}

void core::ask_for_snapshot(progress& peer, ready& out) {
  if (peer.state != progress_state::snapshot)
    peer.become_snapshot();
  if (time_lag_ns_ != 0) // Snapshots don't carry the lag, so send an empty append, too.
    peer.is_nudge_due = true;
  peer.snapshot_due_tick = ticks_ + 4 * uint64_t{options_.election_ticks};
  out.snapshots_wanted.push_back({peer.id, log_.before().index});
}

void core::on(const snapshot_sent& x) {
  auto* leading = as<leader_role>();
  auto* peer = leading == nullptr ? nullptr : leading->peers.find(x.to);
  if (peer == nullptr || peer->state != progress_state::snapshot)
    return; // An acknowledgement came first, or nobody needs to know any more.
  if (x.ok)
    peer->is_nudge_due = true; // Whether it has it, its answer tells: this report proves nothing.
  else
    peer->snapshot_due_tick = ticks_ + options_.heartbeat_ticks;
}

/// Whoever has one may help: it holds nothing but what is committed.
void core::on(node_id from, const request_snapshot& x) {
  if (auto* leading = as<leader_role>())
    if (auto* peer = leading->peers.find(from))
      peer->lacks_state = true;
  if (!members().is_member(from))
    ++noise_.not_member;
  else if (x.at_least <= apply_.applied()) // Else ours wouldn't help. It asks again in any case.
    output().snapshots_wanted.push_back({from, std::max(x.at_least, log_.before().index)});
}

// -- follower -------------------------------------------------------------------

/// Term, vote and log are as good as ever, so it goes on voting and acknowledging. But without a
/// state to begin with nothing can be executed or read.
bool core::lacks_state() const noexcept {
  return apply_.handed() < std::max(log_.before().index, state_needed_);
}

void core::on(const discard_state&) {
  state_needed_ = apply_.next();
  state_due_tick_ = ticks_;
  std::erase_if(reads_, [this](const auto& read) { return read.to == options_.self; });
  read_to_apply_.clear();
}

void core::ask_for_state() {
  if (!lacks_state() || leader_ == node_id{} || ticks_ < state_due_tick_)
    return;
  const auto patience = 4 * uint64_t{options_.election_ticks};
  state_due_tick_ = ticks_ + patience;
  auto whom = leader_;
  if (auto* leading = as<leader_role>()) { // Nobody could take over: one peer after the other.
    leading->has_yielded = false;          // And again whoever can by now.
    const auto count = leading->peers.end() - leading->peers.begin();
    if (count == 0)
      return;
    const auto turn = static_cast<std::ptrdiff_t>(ticks_ / patience) % count;
    whom = (leading->peers.begin() + turn)->id;
  }
  output().messages.push_back(
    {whom, request_snapshot{std::max(log_.before().index, state_needed_)}});
}

void core::on(snapshot_installed& x) {
  const auto last = x.at.last;
  CAUCUS_ASSERT(last.index != index_t{} && last.term != term_t{});
  compare_snapshot(x);
  if (last.term > term_) // Its sender's term is at least that. Never lowered (S-05).
    become_follower(last.term, {});
  // Our own log leads on from there, once it is durable that far.
  if (lacks_state() && last.index >= state_needed_ && log_.terms().contains(last)
      && last.index <= log_.persisted()) {
    apply_.jump(last.index);
    output().restore = last;
  }
  if (last.index > commit_) {
    if (log_.terms().contains(last)) {
      set_commit(last.index); // Our own entries lead there, and may go on after it (N-07).
    } else if (role() == role::leader) {
      ++noise_.invalid; // What is committed, a leader has: this is no snapshot of our group.
      return;
    } else {
      restore(x);
    }
  } // Else it's older than what we know to be committed (N-06).
  if (role() != role::follower || leader_ == node_id{} || is_mute())
    return;
  // What is committed equals the leader's; so replication goes on from here.
  reply_when_durable(
    leader_,
    append_reply{.term = term_, .accepted = true, .match = commit_, .priority = priority()},
    commit_);
}

/// The log begins anew after the snapshot; the machine loads it before any entry (S-59).
void core::restore(snapshot_installed& x) {
  const auto last = x.at.last;
  if (newcomer_) {
    voted_for_ = forgotten_vote;
    newcomer_->cleared_by = {}; // Our notice may be in what the snapshot replaced.
    newcomer_->notice_tick = ticks_;
    if (leader_ != node_id{}) // Before it hears that we have caught up.
      give_notice();
  }
  log_.restore(last);
  configurations_.restore(x.at.members);
  time_.follow(x.wall_ns, false, now_);
  std::erase_if(reads_, [this](const auto& read) { return read.to == options_.self; });
  read_to_apply_.clear();
  apply_.jump(last.index);
  set_commit(last.index);
  output().restore = last;
  announce_configuration();
  log_.set_stamp_before(x.wall_ns);
}

} // namespace caucus::raft
