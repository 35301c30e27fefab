// Voters that have forgotten what they promised.
//
// A node whose disk was lost begins with nothing, under the same id. Its vote could elect a second
// leader of a term, or one that lacks what the lost disk had acknowledged. So a newcomer gives no
// vote until the group has gone on without it: the leader makes it a learner, and behind that
// change the newcomer's notice enters the log. Once that is committed, a majority without the
// newcomer has all that was acknowledged, and whoever is elected needs one of them. Then the
// newcomer votes again if it is asked, and becomes a voter like any learner that has caught up.
//
// Until its leader has accepted the notice, a newcomer doesn't answer it at all. It may be an old
// leader, which the lost disk had turned its back on: with the newcomer's word that one could go
// on.
//
// Where nobody has anything, nothing can be forgotten: newcomers may elect the first leader of a
// new group among themselves. That is only for nodes that were started with a list of founders, and
// have no catalog to tell them whether the group is new (docs/adr/0034).

#include "raft/core.hpp"

#include <algorithm>

namespace caucus::raft {

namespace {

/// A voter that can't be reached for so many election timeouts doesn't keep a new group waiting.
constexpr uint32_t patience_in_timeouts = 3;

/// A peer says so often that it lacks what it had acknowledged before it is believed: answers to
/// old questions come late, and more than once.
constexpr uint32_t denials_enough = 3;

} // namespace

// -- newcomer -------------------------------------------------------------------

/// Nobody has anything, as far as can be known.
bool core::may_found() const {
  const auto patience = patience_in_timeouts * options_.election_ticks;
  const auto all = members().members();
  return newcomer_->may_found && log_.last() == index_t{} && members().is_voter(options_.self)
         && std::all_of(all.begin(), all.end(), [&](node_id id) {
              if (id == options_.self || !members().is_voter(id))
                return true;
              const auto* known = newcomer_->find(id);
              return known != nullptr && !known->has_entries
                     && (known->is_empty || known->silent_ticks >= patience);
            });
}

/// Of the terms that others have been in, our vote may be given away: to one of them.
bool core::may_vote_for(node_id candidate, const request_vote& x) const {
  if (!newcomer_)
    return true;
  const auto& others = newcomer_->others;
  return x.last.index == index_t{} && may_found()
         && std::all_of(others.begin(), others.end(), [&](const newcomer::other& other) {
              return other.id == candidate || other.term < x.term;
            });
}

/// Whoever asks for votes shows its log, and its term.
void core::note_log_of(node_id from, const request_vote& x) {
  if (!newcomer_ || !members().is_voter(from))
    return;
  auto& known = newcomer_->of(from);
  const bool is_news = !known.is_empty && !known.has_entries;
  (x.last.index == index_t{} ? known.is_empty : known.has_entries) = true;
  known.term = std::max(known.term, x.is_pre_vote ? x.term - 1 : x.term);
  if (known.term > term_ && leader_ == node_id{} && log_.last() == index_t{})
    become_follower(known.term, {}); // We won't run in a term in which we may have led.
  if (is_news && log_.last() == index_t{})
    show_log(from); // It may be waiting for the same.
}

void core::show_log(node_id to) {
  output().messages.push_back(
    {to, request_vote{.term = term_ + 1, .last = log_.last_entry(), .is_pre_vote = true}});
}

void core::on(const reached& x) {
  if (!newcomer_)
    return;
  newcomer_->may_found = x.may_found;
  for (auto id : members().members())
    if (id != options_.self) {
      auto& silent = newcomer_->of(id).silent_ticks;
      silent = x.nodes.contains(id) ? 0 : silent + 1;
    }
}

void core::tick_newcomer() {
  if (newcomer_ && leader_ != node_id{})
    give_notice();
  if (!newcomer_ || log_.last() != index_t{} || !members().is_voter(options_.self)
      || leader_ != node_id{} || ticks_ < newcomer_->look_tick)
    return;
  newcomer_->look_tick = ticks_ + options_.election_ticks / 2;
  for (auto id : members().members())
    if (id != options_.self)
      show_log(id);
}

bool core::is_mute() const {
  return newcomer_ && newcomer_->taken_in != term_ && voted_for_ != leader_;
}

/// Nobody else has this number: neither a caller's request nor what the lost disk had sent.
request_id core::notice_request() const {
  constexpr uint64_t ours = uint64_t{1} << 63;
  return request_id{ours
                    | rng::mix(options_.directory.value() ^ rng::mix(options_.replica.value()))};
}

/// To each leader at once, and again until the notice is in our log.
void core::give_notice() {
  if (!newcomer_ || voted_for_ == leader_ || (newcomer_->cleared_by != index_t{} && !is_mute()))
    return;
  const bool is_new_leader = newcomer_->notice_term != term_t{} && newcomer_->notice_term != term_;
  if (ticks_ < newcomer_->notice_tick && !is_new_leader)
    return;
  newcomer_->notice_term = term_;
  newcomer_->notice_tick = ticks_ + 2 * uint64_t{options_.election_ticks};
  const newcomer_notice notice{options_.self, options_.directory, options_.replica};
  output().messages.push_back(
    {leader_, forward_proposal{.request = notice_request(),
                               .body = {.kind = entry_kind::internal, .payload = encode(notice)}}});
}

void core::on_reply_to_notice(node_id from, const forward_reply& x) {
  if (!newcomer_ || from != leader_)
    return;
  if (x.refused == errc::none && x.accepted.term == term_)
    newcomer_->taken_in = term_;
  // A leader that has slept has to hear the others first, and other changes end soon.
  if (x.refused == errc::change_too_early || x.refused == errc::change_in_flight)
    newcomer_->notice_tick = ticks_ + options_.heartbeat_ticks + 1;
}

/// Its first entries tell a newcomer what it is: one of those who founded the group, if it voted
/// for this leader, or one who is late, and perhaps not for the first time.
void core::note_first_entries(node_id from) {
  if (!newcomer_ || log_.last() != index_t{})
    return;
  if (voted_for_ == from)
    newcomer_.reset();
  else
    voted_for_ = forgotten_vote;
}

void core::note_notice(const entry& x) {
  if (!newcomer_)
    return;
  const newcomer_notice ours{options_.self, options_.directory, options_.replica};
  const bool has_left = !members().voters.empty() && !members().is_voter(options_.self);
  if (has_left && find_notice(x.body) == ours)
    newcomer_->cleared_by = x.id.index;
}

void core::settle_newcomer() {
  if (newcomer_ && newcomer_->cleared_by != index_t{} && commit_ >= newcomer_->cleared_by)
    vote_again();
}

/// In this term it has as good as voted for the leader that it follows.
void core::vote_again() {
  newcomer_.reset();
  if (voted_for_ == forgotten_vote)
    voted_for_ = leader_of_term_ != node_id{} ? leader_of_term_ : options_.self;
}

void core::on(const original&) {
  if (newcomer_)
    vote_again();
}

void core::on(const found_group& x) {
  if (!is_empty_newcomer())
    return;
  if (!x.members.voters.empty()) {
    configurations_ =
      configurations{{{}, std::make_shared<const membership::configuration>(x.members)}, {}};
    announce_configuration();
  }
  vote_again();
}

// -- leader ---------------------------------------------------------------------

/// The group goes on without this voter until it has caught up; what it had acknowledged counts no
/// more.
errc core::demote(node_id voter) {
  if (!has_committed_in_term())
    return errc::change_too_early;
  if (is_change_in_flight())
    return errc::change_in_flight;
  if (const auto reason = overloaded(); reason != errc::none)
    return reason;
  auto next = membership::demote(members(), voter);
  if (!next)
    return errc::invalid_change;
  if (const auto silent = find_unreachable(*next); silent.code != errc::none)
    return silent.code;
  append_configuration(*std::move(next));
  if (auto* peer = std::get<leader_role>(role_).peers.find(voter); !peer->has_forgotten)
    peer->begin_anew(log_.last());
  return errc::none;
}

void core::on_notice(const newcomer_notice& x, forward_proposal& asked, forward_reply& reply) {
  if (!members().is_member(x.node))
    reply.refused = errc::not_member;
  else if (members().is_voter(x.node))
    reply.refused = demote(x.node);
  if (reply.refused == errc::none)
    reply.accepted = append_own(std::move(asked.body)); // Behind the change.
  if (auto* peer = std::get<leader_role>(role_).peers.find(x.node))
    peer->votes_after = reply.refused == errc::none ? reply.accepted.index : log_.last() + 1;
}

/// It can't vote yet, so that it would be missed as a voter.
bool core::is_silent_newcomer(node_id peer) const {
  const auto* known = std::get<leader_role>(role_).peers.find(peer);
  return known != nullptr && known->votes_after > std::min(commit_, known->match);
}

/// After a crash a disk may lack what it had synced, and the peer doesn't know. What it lacks it
/// gets again at once: the change of members that is under way may need it.
void core::note_denial(progress& peer) const {
  if (std::exchange(peer.denied_tick, ticks_) == ticks_ || ++peer.denials < denials_enough)
    return;
  peer.begin_anew(log_.last());
  peer.has_forgotten = true;
}

/// Its votes may be forgotten, too.
void core::demote_forgetful() {
  for (auto& peer : std::get<leader_role>(role_).peers) {
    if (!peer.has_forgotten)
      continue;
    const auto id = peer.id;
    if (!members().is_voter(id))
      peer.has_forgotten = false;
    else if (demote(id) == errc::none)
      return; // The peers are others now.
  }
}

} // namespace caucus::raft
