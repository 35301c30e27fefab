#include "base/assert.hpp"
#include "base/prefetch.hpp"
#include "raft/core.hpp"

#include <algorithm>

namespace caucus::raft {

bool core::has_ready() const noexcept {
  if ((out_ && !out_->is_empty()) || log_.has_unwritten() || hard() != handed_hard_)
    return true;
  const bool is_applicable = apply_.next() <= applicable() && apply_.has_room()
                             && (!read_to_apply_.empty() || log_.is_in_memory(apply_.next()));
  if (is_applicable || wants_apply_read())
    return true;
  const auto* leading = as<leader_role>();
  if (leading == nullptr)
    return wants_to_ask();
  return wants_round()
         || std::any_of(leading->peers.begin(), leading->peers.end(),
                        [this](const progress& x) { return wants_replication(x); });
}

ready core::take_ready(instant now) {
  complete_ready(now);
  auto taken = std::move(*out_);
  out_->clear();
  return taken;
}

void core::complete_ready(instant now) {
  now_ = now;
  if (role() == role::leader)
    send_round();
  else if (wants_to_ask())
    ask_leader();
  if (std::exchange(is_renewing_promise_, false))
    renew_promise(); // Counted from when the answer leaves: not earlier than its leader counts.
  auto& out = output();
  if (auto* leading = as<leader_role>())
    for (auto& peer : leading->peers)
      replicate(peer, out);
  collect_persist(out);
  collect_committed(out);
  // Only now: what was sent, written and handed out above came from memory.
  log_.evict({options_.tail_bytes_max, options_.tail_bytes_kept}, spent());
}

void core::release_memory() {
  log_.evict({options_.tail_bytes_max, 0}, spent());
  log_.shrink();
  apply_.shrink();
  held_.shrink();
  reads_.shrink_to_fit();
  if (auto* leading = as<leader_role>()) {
    leading->proposed.shrink();
    leading->reads.shrink();
    leading->lease_reads.shrink();
    leading->right.shrink();
    for (auto& peer : leading->peers)
      peer.window.shrink();
  } else if (auto* following = as<follower_role>()) {
    following->forwarded.shrink();
    following->reads.shrink();
  }
}

void core::prefetch() const noexcept {
  log_.prefetch(apply_.next());
  held_.prefetch();
  if (const auto* leading = as<leader_role>())
    for (const auto& peer : leading->peers)
      caucus::prefetch(&peer);
}

index_t core::spent() const noexcept {
  auto upto = apply_.handed();
  if (const auto* leading = as<leader_role>())
    for (const auto& peer : leading->peers)
      if (peer.state != progress_state::snapshot && !peer.was_silent)
        upto = std::min(upto, peer.match);
  return upto;
}

void core::collect_persist(ready& out) {
  const auto now = hard();
  if (!log_.has_unwritten() && now == handed_hard_)
    return;
  auto& batch = out.persist.emplace();
  batch.seq = next_seq_;
  ++next_seq_;
  const bool is_promise = now.term != handed_hard_.term || now.voted_for != handed_hard_.voted_for;
  if (now != handed_hard_) {
    batch.hard = now;
    handed_hard_ = now;
  }
  if (is_promise)
    promise_seq_ = batch.seq;
  batch.must_sync = is_promise || log_.has_unwritten();
  if (batch.must_sync)
    awaited_ = batch.seq;
  log_.hand_over(batch);
}

void core::collect_committed(ready& out) {
  if (!read_to_apply_.empty() && apply_.has_room())
    apply_.take(std::exchange(read_to_apply_, {}), out.committed);
  apply_.take(log_, applicable(), out.committed);
  if (wants_apply_read())
    read_log(options_.self, apply_.next(), std::min(applicable(), log_.tail_first() - 1),
             apply_.room(), out);
}

} // namespace caucus::raft
