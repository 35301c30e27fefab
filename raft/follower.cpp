#include "base/assert.hpp"
#include "membership/configuration_codec.hpp"
#include "raft/core.hpp"

#include <algorithm>

namespace caucus::raft {

bool core::follow(node_id from, term_t term) {
  if (term < term_) {
    ++noise_.stale_term;
    return false;
  }
  become_follower_of(from, term);
  return true;
}

void core::become_follower_of(node_id from, term_t term) {
  // A second leader of our own term is a broken promise somewhere: stop (P-13).
  if (term == term_ && role() == role::leader)
    stop_at_second_leader();
  become_follower(term, from);
  std::get<follower_role>(role_).is_leader_unreachable = false;
  is_counted_on_ = false;
  elapsed_ = 0;
  give_notice();
}

void core::on(node_id from, append_entries& x) {
  if (follow(from, x.term))
    accept_entries(from, x);
  else // So that it learns of our term and steps down (S-09).
    reply_when_durable(from, append_reply{.term = term_, .prev = x.prev.index});
}

void core::accept_entries(node_id from, append_entries& x) {
  if (is_mute())
    return;
  // Take the lag even from a rejected append, because a snapshot doesn't carry it.
  time_lag_ns_ = x.time_lag_ns;
  const auto proven = x.prev.index + x.entries.size(); // Never more than the request says (S-19).
  compare_compacted(x);
  if (!skip_compacted(x)) {
    // All of it was committed and compacted here, so it matches (P-08).
    reply_when_durable(
      from, append_reply{.term = term_, .accepted = true, .match = proven, .priority = priority()});
    return;
  }
  if (!log_.terms().contains(x.prev)) {
    // The gap may be what we dropped for lack of room. A rejection would make the leader send it
    // all again at once, and so on without a pause.
    if (!has_room_ && !x.entries.empty())
      return;
    const auto hint = log_.terms().last_up_to(x.prev.index, x.prev.term);
    reply_when_durable(
      from,
      append_reply{.term = term_, .prev = x.prev.index, .hint = hint, .priority = priority()});
    return;
  }
  // Cut at the first entry that differs and nowhere else: a delayed append must not erase what we
  // acknowledged since (S-26).
  auto fresh = std::find_if_not(x.entries.begin(), x.entries.end(),
                                [this](const auto& e) { return log_.terms().contains(e->id); });
  const auto* shared = fresh == x.entries.begin() ? nullptr : std::prev(fresh)->get();
  if (!compare_stamp(from, shared != nullptr ? entry_stamp{shared->id, shared->wall_ns}
                                             : entry_stamp{x.prev, x.prev_wall_ns}))
    return;
  if (fresh != x.entries.end() && !has_room_)
    return; // As if it had been lost: its leader asks again.
  if (fresh != x.entries.end())
    note_first_entries(from);
  if (fresh != x.entries.end() && (*fresh)->id.index <= log_.last())
    cut_from((*fresh)->id.index);
  for (; fresh != x.entries.end(); ++fresh) {
    // Its leader has just made it, if it leads still and hasn't seen it committed.
    const bool is_new = (*fresh)->id.term == x.term && (*fresh)->id.index > x.leader_commit;
    time_.follow((*fresh)->wall_ns, is_new, now_);
    time_due_tick_ = ticks_ + options_.election_ticks / 2; // If this one doesn't tell.
    adopt(std::move(*fresh));
  }
  const auto commit_before = commit_;
  set_commit(std::min(x.leader_commit, proven)); // Only what this message proved (S-22, P-10).
  note_match(proven);
  // If the earlier reply was lost, the leader's next append commits nothing new, and is answered.
  const entry_id match{proven, term_};
  const bool is_repeated =
    std::exchange(std::get<follower_role>(role_).acknowledged, match) == match;
  if (options_.omits_needless_replies && is_repeated && x.entries.empty()
      && commit_ > commit_before)
    return;
  reply_when_durable(
    from, append_reply{.term = term_, .accepted = true, .match = proven, .priority = priority()},
    proven);
}

void core::cut_from(index_t from) {
  if (from <= commit_) // State machine safety (thesis §3.6.3, P-07).
    stop_at_conflict(from);
  log_.truncate_from(from);
  time_ = {}; // What the lost entries told may be far from the others' time.
  if (newcomer_ && newcomer_->cleared_by >= from)
    newcomer_->cleared_by = {};
  if (configurations_.truncate_from(from))
    announce_configuration();
}

void core::adopt(entry_ptr x) {
  if (x->body.kind == entry_kind::configuration) { // In force at once (thesis §4.1).
    auto members = membership::decode_payload(x->body.payload.span());
    CAUCUS_ASSERT(members.has_value()); // Else the message wasn't plausible.
    configurations_.append(x->id.index, *std::move(members));
    announce_configuration();
  }
  note_notice(*x);
  log_.append(std::move(x));
}

/// Who has restarted can't tell how long ago the log's last entry was made, and may have to lead
/// soon. Where nothing happens it asks the leader for an entry, whose stamp tells.
void core::ask_for_time() {
  const bool is_led = role() == role::follower && leader_ != node_id{};
  if (time_.is_certain() || !is_led || !is_elector() || newcomer_) {
    time_due_tick_ = ticks_ + options_.election_ticks / 2; // Mostly one comes by itself.
  } else if (ticks_ >= time_due_tick_) {
    time_due_tick_ = ticks_ + 4 * uint64_t{options_.election_ticks};
    output().messages.push_back(
      {leader_, forward_proposal{.request = {}, .body = {.kind = entry_kind::internal}}});
  }
}

/// Drops the part that was compacted here: it was committed, so it equals ours. False if nothing
/// else is left.
bool core::skip_compacted(append_entries& x) const {
  const auto before = log_.before();
  if (x.prev.index >= before.index)
    return true;
  const auto known = before.index - x.prev.index;
  if (x.entries.size() < known)
    return false;
  x.prev = before;
  x.prev_wall_ns = 0; // Compared already.
  x.entries.erase(x.entries.begin(), x.entries.begin() + static_cast<std::ptrdiff_t>(known));
  return true;
}

void core::on(node_id from, const heartbeat& x) {
  if (follow(from, x.term)) {
    if (x.commit <= log_.last())
      set_commit(x.commit);
    else // More than we ever acknowledged: not provable here.
      ++noise_.invalid;
    note_match(std::min(x.commit, commit_));
  }
  // An older leader learns our term by it; before that is durable we promise nothing (P-02).
  if (promise_after() == persist_seq{} && !(leader_ == from && is_mute())) {
    const bool is_promise = x.term == term_ && options_.lease;
    if (is_promise) {
      renew_promise();
      is_renewing_promise_ = true;
    }
    output().heartbeat_replies.push_back({.to = from,
                                          .term = term_,
                                          .commit = {},
                                          .context = x.context,
                                          .promise_ns = is_promise ? promise_ns() : 0});
  }
}

} // namespace caucus::raft
