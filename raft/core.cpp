#include "raft/core.hpp"

#include "base/assert.hpp"
#include "raft/plausible.hpp"

#include <algorithm>

namespace caucus::raft {

namespace {

/// The same seed on every node, or in every group, must not split votes for ever (P-20).
uint64_t mixed_seed(const core_options& x) {
  return rng::mix(rng::mix(rng::mix(x.seed) + x.group.value()) + x.self.value());
}

} // namespace

core::core(core_options options, recovered_state from_disk)
  : options_{options},
    rng_{mixed_seed(options)},
    configurations_{{from_disk.members_id, std::make_shared<const membership::configuration>(
                                             std::move(from_disk.members))},
                    std::move(from_disk.configurations)},
    log_{from_disk},
    // More than the log holds can't have been applied from it (S-34).
    apply_{from_disk.lacks_state ? index_t{}
                                 : std::clamp(from_disk.applied, log_.before().index, log_.last()),
           options.apply_bytes_max},
    term_{from_disk.hard.term},
    voted_for_{from_disk.hard.voted_for},
    // On disk commit is a hint that may lag: what was applied or compacted was committed.
    commit_{std::max(
      {std::min(from_disk.hard.commit, log_.last()), apply_.applied(), log_.before().index})},
    time_lag_ns_{from_disk.hard.time_lag_ns},
    // A replica that begins with the word that its votes are forgotten has yet to write that.
    handed_hard_{log_.last() == index_t{} && voted_for_ == forgotten_vote ? hard_state{}
                                                                          : from_disk.hard},
    time_{from_disk.wall_ns} {
  CAUCUS_ASSERT(options_.self != node_id{});
  CAUCUS_ASSERT(options_.heartbeat_ticks > 0);
  CAUCUS_ASSERT(options_.election_ticks >= 2 * options_.heartbeat_ticks);
  CAUCUS_ASSERT(options_.inflight_messages_max > 0 && options_.inflight_bytes_max > 0);
  CAUCUS_ASSERT(options_.apply_bytes_max > 0);
  CAUCUS_ASSERT(options_.priority <= priority_max);
  CAUCUS_ASSERT(options_.quiesce_ticks == 0 || options_.pre_vote);
  check_lease_options();
  CAUCUS_ASSERT(term_ >= log_.last_entry().term);
  CAUCUS_ASSERT(latest_id() <= log_.last());
  if (log_.tail_first() <= log_.last()) {
    std::vector<entry_ptr> newest;
    log_.copy(log_.last(), log_.last(), 0, newest);
    time_ = log_time{newest.front()->wall_ns};
  }
  const bool is_alone =
    members().voters == std::set{options_.self} && !members().is_joint(); // Nobody else to ask.
  if (voted_for_ == forgotten_vote
      || (from_disk.is_newcomer && log_.last() == index_t{} && !is_alone))
    newcomer_.emplace();
  if (newcomer_ && members().is_voter(options_.self)) // Perhaps the node knows better in a moment.
    newcomer_->notice_tick = options_.election_ticks / 2;
  restart_election_timer();
  time_due_tick_ = options_.election_ticks / 2;
  was_outsider_ = is_outsider();
  told_soft_ = soft();
}

void core::step_in_place(input& in, instant now) {
  now_ = now;
  if (std::exchange(is_fresh_, false))
    renew_promise(); // What an earlier life promised is forgotten, but not void.
  const bool was_asleep = is_asleep_;
  const auto said = was_asleep ? output().messages.size() : 0;
  if (was_asleep)
    wake_for(in);
  std::visit([this](auto& x) { on(x); }, in);
  const bool is_of_link =
    std::holds_alternative<received>(in) || std::holds_alternative<peer_unreachable>(in);
  const auto has_said_nothing = [&] { return !is_of_link && output().messages.size() == said; };
  if (was_asleep && !is_asleep_ && (has_said_nothing() || is_search(in)))
    wake_leader();
  finish_change();
  note_departure();
  settle_newcomer();
  if (succession_)
    advance_succession();
  if (const auto now_soft = soft(); now_soft != told_soft_) {
    told_soft_ = now_soft;
    output().soft_changes.push_back(now_soft);
  }
}

void core::on(const tick&) {
  if (is_asleep_)
    return;
  ++ticks_;
  apply_.set_read_failed(false);
  tick_reads();
  tick_handover();
  tick_storage();
  tick_succession();
  if (role() == role::leader)
    tick_leader();
  else
    tick_election();
}

void core::on(received& x) {
  if (x.from == options_.self || x.from == node_id{} || !is_plausible(x.body)) {
    ++noise_.invalid;
    return;
  }
  std::visit([&](auto& body) { on(x.from, body); }, x.body);
}

void core::on(const persisted& x) {
  CAUCUS_ASSERT(x.upto < next_seq_); // Else the disk vouches for what it was never given.
  if (x.upto <= durable_)
    return;
  durable_ = x.upto;
  stalled_ticks_ = 0;
  log_.mark_durable(durable_);
  held_.release(durable_, output().messages);
  if (role() == role::candidate)
    ask_once_durable();
  else if (role() == role::leader)
    advance_commit();
}

void core::on(const applied& x) {
  apply_.acknowledge(x.upto);
  compact_log(); // The disk may have forgotten it before, as a snapshot was received.
}

void core::on(const peer_unreachable& x) {
  if (auto* leading = as<leader_role>()) {
    // What was sent may be lost. Silence until a heartbeat returns: probing a dead link on every
    // report of its death would never end.
    if (auto* peer = leading->peers.find(x.peer)) {
      if (peer->state == progress_state::replicate)
        peer->become_probe(peer->match + 1);
      peer->is_paused = true;
      peer->is_unreachable = true;
      peer->has_declined = false; // Who stopped may be another when it is back.
      if (is_handing_over() && handover_->target == x.peer && !handover_->is_named
          && best_target() != node_id{})
        choose_other_target();
    }
  } else if (x.peer == leader_) {
    refuse_forwarded();
    if (auto* following = as<follower_role>())
      following->is_leader_unreachable = true;
    stay_awake();
  }
}

void core::on(const peer_reachable& x) {
  if (auto* leading = as<leader_role>())
    if (auto* peer = leading->peers.find(x.peer); peer != nullptr && peer->is_unreachable) {
      peer->is_unreachable = false; // Awake until it is heard, which the leader slept without.
      peer->is_heard_awake = false; // It may have come back with an empty disk.
    }
}

void core::enter_term(term_t term) {
  CAUCUS_ASSERT(term > term_);
  term_ = term;
  if (voted_for_ != forgotten_vote)
    voted_for_ = {};
  leader_of_term_ = {};
  held_.clear();
  matched_ = {};
}

void core::set_leader(node_id leader) {
  if (leader == leader_)
    return;
  refuse_forwarded();
  refuse_reads();
  leader_ = leader;
  if (leader != node_id{}) {
    // Election safety (thesis §3.6.1); two leaders must stop the group, not be tolerated (P-13).
    if (leader_of_term_ != node_id{} && leader_of_term_ != leader)
      stop_at_second_leader();
    leader_of_term_ = leader;
    state_due_tick_ = ticks_; // A new leader must learn soon who lacks the state.
    settle_handover(leader);
  }
}

void core::become_follower(term_t term, node_id leader) {
  if (term > term_) {
    set_leader({});
    enter_term(term);
  }
  set_leader(leader);
  if (role() != role::follower) {
    restart_election_timer();
    role_ = follower_role{};
  }
}

/// Who has run in vain doesn't defer to higher priorities any more: maybe none of them can win, and
/// without pre-votes one that tries is a term ahead of us again whenever we ask.
void core::restart_election_timer() {
  elapsed_ = 0;
  const bool has_run = role() == role::pre_candidate || role() == role::candidate;
  const auto patience = has_run ? 0u : uint32_t{priority_max} - priority();
  const auto drawn = static_cast<uint32_t>(rng_.below(options_.election_ticks));
  timeout_ = options_.election_ticks + drawn + options_.election_ticks * patience / priority_max;
}

bool core::is_current_reply(node_id from, term_t term) {
  if (!configurations_.is_member(from) && !is_leaving_peer(from, term)) {
    ++noise_.not_member; // Not even its term counts (S-04, S-72).
    return false;
  }
  if (term < term_) {
    ++noise_.stale_term;
    return false;
  }
  if (term > term_) {
    become_follower(term, {});
    return false;
  }
  return true;
}

void core::set_commit(index_t commit) {
  if (commit <= commit_) // Late news: never backwards (S-23).
    return;
  CAUCUS_ASSERT(commit <= log_.last());
  const auto id = latest_id();
  const bool is_change_committed = commit_ < id && id <= commit;
  commit_ = commit;
  if (is_change_committed)
    announce_configuration();
  if (auto* leading = as<leader_role>())
    leading->proposed.commit(commit);
}

persist_seq core::promise_after() const noexcept {
  if (term_ != handed_hard_.term || voted_for_ != handed_hard_.voted_for)
    return next_seq_;
  return promise_seq_ > durable_ ? promise_seq_ : persist_seq{};
}

void core::reply_when_durable(node_id to, message reply, index_t match) {
  auto after = std::max(promise_after(), log_.durable_after(match, next_seq_));
  if (after == persist_seq{})
    output().messages.push_back({to, std::move(reply)});
  else
    held_.hold(after, {to, std::move(reply)});
}

} // namespace caucus::raft
