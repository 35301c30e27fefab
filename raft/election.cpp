#include "base/assert.hpp"
#include "raft/core.hpp"

namespace caucus::raft {

using membership::vote;
using membership::vote_result;

namespace {

/// Two voters whose timers end together grant each other's pre-vote, and then each votes for
/// itself. If they are the only ones left, that costs another timeout; of thousands of groups it
/// happens to some several times. So the one with the higher id withholds its own pre-vote for so
/// many ticks. No longer, because the other one may be unable to win.
constexpr uint32_t precedence_ticks = 2;

} // namespace

void core::tick_election() {
  ++elapsed_;
  // Perhaps our leader sleeps, and what woke us, like a heartbeat that came late, it knows nothing
  // of. In time: from a whole election timeout on we would vote against it (S-11).
  const auto patience = std::max(options_.election_ticks / 2, options_.heartbeat_ticks + 1);
  const bool is_silent = elapsed_ == patience && options_.quiesce_ticks > 0;
  if (is_silent && !is_removed() && members().is_member(options_.self))
    wake_leader();
  expire_forwarded();
  tick_newcomer();
  ask_for_state();
  ask_for_time();
  if (elapsed_ >= timeout_ && (options_.priority == 0 || !has_room_)) {
    stop_waiting();
  } else if (elapsed_ >= timeout_) {
    // A candidate whose own vote the disk still owes would only count up terms.
    if (role() != role::candidate || promise_after() == persist_seq{})
      start_election(false);
  } else if (const auto* sounding = as<pre_candidate_role>();
             sounding != nullptr && elapsed_ == precedence_ticks
             && sounding->votes.of(options_.self) == vote::refused) {
    count_vote(options_.self, true);
  } else if (is_elected()) {
    become_leader(); // It has waited for more clocks long enough.
  } else if (role() != role::follower && elapsed_ % options_.heartbeat_ticks == 0) {
    // A request or its answer may be lost, and a voter that still trusted the old leader a tick ago
    // may not do so now: waiting for the next election would cost a whole timeout.
    ask_for_votes();
  }
}

void core::on(const campaign&) {
  if (role() != role::leader && has_room_)
    start_election(false);
}

void core::on(node_id from, const timeout_now& x) {
  if (!follow(from, x.term))
    return;
  if (is_retiring_) {
    decline(from);
    return;
  }
  if (is_elector() && has_room_ && !newcomer_)
    start_election(true);
  else
    ++noise_.invalid;
}

void core::start_election(bool is_transfer) {
  CAUCUS_ASSERT(role() != role::leader);
  if (is_promised() && !is_transfer) { // Our own vote, too; the next tick asks again.
    elapsed_ = std::min(elapsed_, timeout_ - 1);
    return;
  }
  // A learner waits, and so does who was removed; but no longer for this leader. Who knows of no
  // voters yet would need no vote to win (S-66).
  const bool may_run = (is_elector() || is_counted_on_) && !members().voters.empty();
  if (!may_run || is_removed() || (newcomer_ && !may_found())) {
    stop_waiting();
  } else if (options_.pre_vote && !is_transfer) {
    become_pre_candidate();
  } else {
    become_candidate(is_transfer);
  }
}

/// Whether we may be needed as a leader: by any configuration that may be in force in the end.
/// Maybe only our log is long enough to win (thesis §4.2.2). Our own vote counts by the newest
/// only.
bool core::is_elector() const { return configurations_.is_voter_since(commit_, options_.self); }

/// The leader is gone, and it's for others to follow it.
void core::stop_waiting() {
  set_leader({});
  restart_election_timer();
  call_for_leader();
}

void core::become_pre_candidate() {
  set_leader({}); // Else we would refuse others for a dead leader's sake (S-12).
  role_ = pre_candidate_role{};
  restart_election_timer();
  // No promise is made: neither term nor vote change (thesis §9.6).
  count_vote(options_.self, true);
  ask_for_votes();
}

void core::become_candidate(bool is_transfer) {
  set_leader({});
  enter_term(term_ + 1);
  voted_for_ = options_.self;
  auto* sounding = as<pre_candidate_role>();
  auto clocks = sounding != nullptr ? std::move(sounding->clocks) : voter_clocks{};
  role_ = candidate_role{.votes = {}, .is_transfer = is_transfer, .clocks = std::move(clocks)};
  restart_election_timer();
}

void core::ask_once_durable() {
  auto* running = as<candidate_role>();
  // Asking earlier isn't safe: after a crash we would run again in this term with a log that has
  // lost its unsynced end, and count the votes that the longer log had earned.
  if (running->has_asked || promise_after() != persist_seq{})
    return;
  running->has_asked = true;
  count_vote(options_.self, true);
  ask_for_votes();
}

void core::ask_for_votes() {
  const auto* votes = static_cast<const vote_box*>(nullptr);
  request_vote ask{.term = term_, .last = log_.last_entry()};
  if (const auto* sounding = as<pre_candidate_role>()) {
    votes = &sounding->votes;
    ask.term = term_ + 1;
    ask.is_pre_vote = true;
  } else if (const auto* running = as<candidate_role>();
             running && running->has_asked && log_.durable_after({}, next_seq_) == persist_seq{}) {
    votes = &running->votes;
    ask.is_transfer = running->is_transfer;
  } else {
    return;
  }
  for (auto id : members().members()) {
    const auto told = votes->of(id);
    // A refused vote stays refused in its term; what a pre-vote is told may change any moment.
    if (id != options_.self && members().is_voter(id)
        && (told == vote::missing || (told == vote::refused && ask.is_pre_vote)))
      output().messages.push_back({id, ask});
  }
}

bool core::is_leader_alive() const noexcept {
  return role() == role::leader || (leader_ != node_id{} && elapsed_ < options_.election_ticks);
}

bool core::is_up_to_date(entry_id last) const noexcept {
  const auto ours = log_.last_entry();
  return last.term > ours.term || (last.term == ours.term && last.index >= ours.index);
}

/// By who asks, we vote; by our log, we don't, and that log is the longer one. Of the two, only we
/// can win: as a learner, by the votes of those that our log names (S-65). A removed node asks for
/// ever, and its requests say nothing about us.
void core::note_vain_request(node_id from, const request_vote& x) {
  const bool is_removed = removal_of(from) != index_t{};
  if (!is_elector() && !is_removed && !is_leader_alive() && !is_up_to_date(x.last))
    is_counted_on_ = true;
}

// Whoever is asked, answers, also a learner: it may be a voter by a configuration that it has not
// seen yet (S-64).
void core::on(node_id from, const request_vote& x) {
  note_log_of(from, x);
  note_vain_request(from, x);
  if (x.is_pre_vote) {
    if (role() == role::pre_candidate && elapsed_ == 0 && from < options_.self
        && x.term == term_ + 1 && is_up_to_date(x.last))
      count_vote(options_.self, false);
    on_pre_vote(from, x);
    note_pre_vote_request(from, x);
    return;
  }
  if (x.term > term_) {
    // Who lost touch, or was removed, must not depose a leader that others hear (thesis §4.2.3).
    if ((is_leader_alive() || is_promised()) && !x.is_transfer) {
      ++noise_.sticky;
      if (const auto removed_by = removal_of(from); removed_by != index_t{})
        reply_when_durable(from, vote_reply{.term = term_, .removed_by = removed_by});
      return;
    }
    become_follower(x.term, {});
  } else if (x.term < term_) {
    ++noise_.stale_term;
    reply_when_durable(from, vote_reply{.term = term_, .removed_by = removal_of(from)});
    return;
  }
  const bool is_free = voted_for_ == node_id{} && leader_of_term_ == node_id{};
  const bool may_vote = (!is_promised() || x.is_transfer) && may_vote_for(from, x);
  const bool is_granted = (voted_for_ == from || (is_free && may_vote)) && is_up_to_date(x.last);
  if (is_granted) {
    voted_for_ = from;
    elapsed_ = 0; // It may need some time to win.
  }
  const vote_reply reply{
    .term = term_, .granted = is_granted, .removed_by = is_granted ? index_t{} : removal_of(from)};
  reply_when_durable(from, with_clocks(reply, x));
}

// Changes nothing here: not the term, not the timer (S-13). A refusal tells our own
// term, so that an asker that lags catches up (S-08).
void core::on_pre_vote(node_id from, const request_vote& x) {
  const bool is_free =
    voted_for_ == from || (voted_for_ == node_id{} && leader_of_term_ == node_id{});
  const bool is_possible = x.term > term_ || (x.term == term_ && is_free);
  if (is_possible && !is_leader_alive() && !is_promised() && is_up_to_date(x.last)
      && may_vote_for(from, x))
    output().messages.push_back(
      {from, with_clocks({.term = x.term, .is_pre_vote = true, .granted = true}, x)});
  else
    reply_when_durable(
      from, with_clocks({.term = term_, .is_pre_vote = true, .removed_by = removal_of(from)}, x));
}

void core::on(node_id from, const vote_reply& x) {
  note_removal(from, x);
  if (!members().is_voter(from)) { // Nobody whose vote counts (S-04).
    ++noise_.not_member;
    return;
  }
  note_clocks(from, x);
  if (x.is_pre_vote && x.granted) { // The term is our question's, not the granter's own (P-02).
    if (role() != role::pre_candidate || x.term != term_ + 1)
      ++noise_.stale_reply;
    else
      count_vote(from, true);
    return;
  }
  if (!is_current_reply(from, x.term))
    return;
  if (role() == (x.is_pre_vote ? role::pre_candidate : role::candidate))
    count_vote(from, x.granted);
  else
    ++noise_.wrong_role;
}

void core::count_vote(node_id from, bool is_granted) {
  if (auto* sounding = as<pre_candidate_role>()) {
    sounding->votes.record(from, is_granted);
    if (sounding->votes.tally(members()) == vote_result::won)
      become_candidate(false);
  } else if (auto* running = as<candidate_role>()) {
    running->votes.record(from, is_granted);
    if (is_elected())
      become_leader();
  }
}

bool core::is_elected() const {
  const auto* running = as<candidate_role>();
  return running != nullptr && running->has_asked
         && running->votes.tally(members()) == vote_result::won && !awaits_clocks();
}

void core::become_leader() {
  CAUCUS_ASSERT(promise_after() == persist_seq{}); // Our vote for ourselves is durable.
  CAUCUS_ASSERT(leader_of_term_ == node_id{});
  newcomer_.reset(); // The group begins with us.
  settle_time();
  const auto before = log_.last();
  role_ = leader_role{.peers = tracker{members(), options_.self, before + 1},
                      .term_start = before + 1,
                      .proposed = uncommitted{before}};
  set_leader(options_.self);
  // Older terms' entries commit only together with one of our own (thesis §3.6.2).
  append_own({.kind = entry_kind::no_op});
  send_heartbeats(); // Also reaches those to whom the no-op can't be sent yet.
}

} // namespace caucus::raft
