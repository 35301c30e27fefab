// Groups with nothing to do sleep: no tick counts and nothing is sent until something happens
//. Sleep promises nothing and is no state of the protocol: a sleeper answers
// whatever comes, and all that may go wrong is that somebody wakes for nothing, or late.
//
// Liveness is the shell's meanwhile: a follower is told by `peer_unreachable` that its leader's
// node is gone, also if it falls asleep only then. A leader sleeps although a member lacks what it
// has, if that member's node is gone: it must be told by `peer_reachable` when it is back.

#include "base/assert.hpp"
#include "membership/quorum.hpp"
#include "raft/core.hpp"

#include <algorithm>

namespace caucus::raft {

namespace {

/// Of what wakes: not the clock, nor that our own disk, machine or snapshot is done.
struct is_news {
  bool operator()(const tick&) const noexcept { return false; }
  bool operator()(const persisted&) const noexcept { return false; }
  bool operator()(const applied&) const noexcept { return false; }
  bool operator()(const log_read_done&) const noexcept { return false; }
  bool operator()(const compact&) const noexcept { return false; }
  bool operator()(const read& x) const noexcept { return x.consistency != consistency::stale; }
  template <class Input>
  bool operator()(const Input&) const noexcept {
    return true;
  }
};

} // namespace

void core::wake_for(const input& x) {
  if (const auto* link = std::get_if<peer_unreachable>(&x);
      link && !is_news_of_link(link->peer, true))
    return;
  if (const auto* link = std::get_if<peer_reachable>(&x);
      link && !is_news_of_link(link->peer, false))
    return;
  if (std::holds_alternative<retire>(x) && role() != role::leader)
    return;
  if (const auto* link = std::get_if<peer_gone>(&x); link && link->peer != leader_)
    return;
  // Late answers to our last heartbeats, where round trips take longer than a tick; but of who was
  // believed dead any word is news.
  const auto* arrived = std::get_if<received>(&x);
  const auto* echo = arrived == nullptr ? nullptr : std::get_if<heartbeat_reply>(&arrived->body);
  if (echo != nullptr && role() == role::leader && echo->term == term_
      && !is_news_of_link(arrived->from, false))
    return;
  if (std::visit(is_news{}, x))
    wake();
}

bool core::needs_ticks() const {
  const auto* following = as<follower_role>();
  const bool only_waits = following != nullptr && leader_ == node_id{} && is_outsider()
                          && (is_removed() || !is_counted_on_) && following->forwarded.empty()
                          && waiting_reads() == 0 && !handover_ && !apply_.is_read_failed();
  return !is_asleep_ && !only_waits;
}

/// Links of followers are the leader's business, and to it only what it doesn't know yet. Who is no
/// member is nobody's: else each return of a node woke groups that it has no part in. Of a link to
/// itself a leader is told by a shell that wants it awake.
bool core::is_news_of_link(node_id peer, bool is_lost) const {
  if (role() == role::follower)
    return is_lost && peer == leader_;
  const auto* leading = as<leader_role>();
  const auto* known = leading == nullptr ? nullptr : leading->peers.find(peer);
  return known != nullptr ? known->is_unreachable != is_lost : peer == options_.self;
}

/// Somebody looks for a leader and isn't ours. Only its link to ours may be broken: that one has to
/// be heard now, or we would soon vote against it (S-11).
bool core::is_search(const input& x) const {
  const auto* arrived = std::get_if<received>(&x);
  return arrived != nullptr && arrived->from != leader_
         && std::holds_alternative<request_vote>(arrived->body);
}

/// A follower that was woken, and had nothing to say to its leader: that one would sleep on, not be
/// heard, and be replaced as soon as there are two such followers.
void core::wake_leader() {
  if (role() == role::follower && leader_ != node_id{})
    output().messages.push_back(
      {leader_, request_vote{.term = term_ + 1, .last = log_.last_entry(), .is_pre_vote = true}});
}

void core::wake() {
  if (!std::exchange(is_asleep_, false))
    return;
  if (auto* leading = as<leader_role>()) {
    leading->idle_ticks = 0;
    leading->quorum_elapsed = 0; // Nobody was asked for anything.
    // What it heard before must not send it to sleep again: woken for nothing now and then, a
    // leader that can't hear would never check its quorum (S-11).
    for (auto& peer : leading->peers)
      peer.is_heard_awake = false;
    send_heartbeats(); // Wakes the others.
  } else {
    restart_election_timer();
  }
}

// -- leader ---------------------------------------------------------------------

/// Everybody has everything, knows it, and waits for nothing. A silent member keeps the group
/// awake, unless its node is gone: then a majority of the others is enough, and who comes back
/// wakes the leader. Else one dead node would keep awake, on all the others, each of its groups.
bool core::is_idle() const {
  const auto& leading = std::get<leader_role>(role_);
  const auto last = log_.last();
  const bool is_done = commit_ == last && log_.persisted() == last && apply_.applied() == last
                       && promise_after() == persist_seq{};
  const bool is_settled = !is_change_in_flight() && members().staging.empty()
                          && members().is_voter(options_.self) && !handover_;
  if (!is_done || !is_settled || waiting_reads() != 0)
    return false;
  const auto needs_nothing = [last](const progress& x) {
    const bool has_all = x.state == progress_state::replicate && x.match == last;
    return x.leaves_at == index_t{} && x.votes_after <= last // Else it will give notice again.
           && (x.is_unreachable || (has_all && x.answered_lately() && x.is_heard_awake));
  };
  const auto heard = [this](node_id id) { return heard_lately(id); };
  return std::all_of(leading.peers.begin(), leading.peers.end(), needs_nothing)
         && membership::tally_votes(members(), heard) == membership::vote_result::won;
}

void core::tick_idle() {
  auto& leading = std::get<leader_role>(role_);
  if (options_.quiesce_ticks == 0 || !is_idle()) {
    leading.idle_ticks = 0;
    return;
  }
  // In place of heartbeats: those of the last round are answered by now.
  const bool is_alone = leading.peers.begin() == leading.peers.end();
  if (++leading.idle_ticks < options_.quiesce_ticks || !(leading.is_heartbeat_due || is_alone))
    return;
  leading.is_heartbeat_due = false;
  const quiesce word{
    .term = term_, .last = log_.last_entry(), .last_wall_ns = stamp_to_send(log_.last())};
  for (const auto& peer : leading.peers)
    output().messages.push_back({peer.id, word});
  is_asleep_ = true;
}

// -- follower -------------------------------------------------------------------

/// After a link's failure an old leader's word may still be under way, and nothing would wake us.
void core::stay_awake() { awake_until_tick_ = ticks_ + options_.election_ticks; }

bool core::may_sleep() const {
  const auto* following = as<follower_role>();
  return options_.quiesce_ticks > 0 && following != nullptr && leader_ != node_id{}
         && following->forwarded.empty() && waiting_reads() == 0 && !handover_
         && !apply_.is_read_failed() && promise_after() == persist_seq{}
         && ticks_ >= awake_until_tick_ && !lacks_state() && !newcomer_;
}

// Who can't sleep answers as it would an empty append there, which wakes the leader.
void core::on(node_id from, const quiesce& x) {
  append_entries question{.term = x.term,
                          .prev = x.last,
                          .leader_commit = x.last.index,
                          .prev_wall_ns = x.last_wall_ns,
                          .time_lag_ns = time_lag_ns_};
  if (x.term < term_) {
    on(from, question);
    return;
  }
  become_follower_of(from, x.term);
  if (log_.last_entry() != x.last || !may_sleep()) {
    accept_entries(from, question);
    return;
  }
  if (!compare_stamp(from, {x.last, x.last_wall_ns}))
    return;
  set_commit(x.last.index); // It is ours, and so is all before it (Log Matching).
  note_match(x.last.index);
  is_asleep_ = true;
}

/// Who never campaigns finds a leader that sleeps by asking who would vote for it; the answers are
/// nothing to it, but whoever leads wakes and tells.
void core::call_for_leader() {
  if (options_.quiesce_ticks == 0 || is_removed() || !members().is_member(options_.self))
    return;
  const request_vote ask{.term = term_ + 1, .last = log_.last_entry(), .is_pre_vote = true};
  for (auto id : members().members())
    if (id != options_.self)
      output().messages.push_back({id, ask});
}

} // namespace caucus::raft
