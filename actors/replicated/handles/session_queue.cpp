#include "caucus/session_queue.hpp"
#include "actors/interfaces/caller.hpp"

namespace caucus {

namespace {

using answer = session_queue::answer;

void tell(session_queue::operation& who, answer result) {
  if (who.done)
    std::exchange(who.done, nullptr)(std::move(result));
}

answer rejected(error reason) {
  if (!is_not_executed(reason.code)) { // Of what kept it from being sent, not of it.
    reason.what =
      std::string{to_string(reason.code)} + (reason.what.empty() ? "" : ": ") + reason.what;
    reason.code = errc::no_leader;
  }
  return {.kind = answer::kind::rejected, .code = reason.code, .reason = std::move(reason).what};
}

error reason_of(const outcome& x) { return {x.reason, x.detail}; }

/// The nodes wait for a command whose answer was known before this attempt was sent. They have
/// forgotten it: their cluster began anew, with an older state that has the session.
bool is_of_older_state(const command& sent, const outcome& told) {
  return told.reason == errc::session_gap && told.expected != 0
         && told.expected < sent.lowest_unanswered;
}

} // namespace

void session_queue::opened(uint64_t session) { session_ = session; }

std::vector<session_queue::attempt> session_queue::take_sendable(clock::time_point now,
                                                                 size_t via) {
  std::vector<attempt> result;
  advance_waiting(now);
  if (session_ == 0 || is_expired_)
    return result;
  const auto end = std::min<size_t>(slots_.size(), window);
  size_t i = std::max(sent_below_, first_) - first_;
  for (; i < end; ++i) {
    auto& next = slots_[i];
    if (next.attempt != 0 || next.is_settled || next.is_deferred)
      continue;
    if (next.send_at > now)
      break; // What comes behind it would only be answered with a gap.
    next.attempt = ++last_attempt_;
    next.via = via;
    command body;
    body.session = session_;
    body.sequence = first_ + i;
    body.lowest_unanswered = first_;
    body.payload = next.what.payload;
    if (result.empty())
      result.reserve(end - i);
    result.push_back({next.attempt, epoch_, std::move(body)});
  }
  sent_below_ = first_ + i;
  return result;
}

session_queue::slot* session_queue::find(const attempt& which) {
  if (which.epoch != epoch_ || which.body.sequence < first_
      || which.body.sequence - first_ >= slots_.size())
    return nullptr;
  auto& found = slots_[which.body.sequence - first_];
  return found.is_settled ? nullptr : &found;
}

void session_queue::on_outcome(const attempt& which, const outcome& told, clock::time_point now) {
  auto* found = find(which);
  if (!found)
    return;
  // These are the session's own record of this sequence: true of every attempt, also of a late one.
  if (told.kind == outcome_kind::committed) {
    settle(*found,
           {.kind = answer::kind::ok, .value = told.reply, .term = told.term, .index = told.index});
    return;
  }
  if (is_deferral(told))
    return defer(*found, told);
  if (told.reason == errc::rejected_by_machine || told.reason == errc::machine_busy) {
    settle(*found, rejected(reason_of(told)));
    return;
  }
  if (told.reason == errc::reply_lost) { // It was executed, and won't be again.
    settle(*found, {.kind = answer::kind::unknown, .code = told.reason, .reason = told.detail});
    return;
  }
  if (found->attempt != which.id)
    return; // Was given up as lost; it still is one that may be executed.
  if (told.kind == outcome_kind::unknown) {
    lose(*found);
    found->send_at = now + retry_after_;
    found->obstacle = reason_of(told);
    if (is_expired_)
      leave_session();
  } else {
    found->attempt = 0;
    sent_below_ = 0;
    refuse(*found, told, now, is_of_older_state(which.body, told));
  }
}

void session_queue::refuse(slot& x, const outcome& told, clock::time_point now,
                           bool is_session_lost) {
  x.obstacle = reason_of(told);
  if (told.reason == errc::session_stale) {
    // Can't be: we name as unanswered what we wait for. Whoever broke it, it was executed.
    settle(x, {.kind = answer::kind::unknown, .code = errc::reply_lost, .reason = x.obstacle.what});
    return;
  }
  if (is_session_lost || told.reason == errc::session_expired) {
    is_expired_ = true;
    leave_session();
    return;
  }
  x.send_at = now + retry_after_;
  const bool is_never_taken = told.reason == errc::invalid_proposal;
  if (is_never_taken || (asks_one_node_ && told.reason == errc::not_member))
    x.what.deadline = now;
  if (is_never_taken && x.may_be_executed) // At once: the filler's success would look like its own.
    tell(x.what, {.kind = answer::kind::unknown, .code = errc::timeout, .reason = x.obstacle.what});
  // Whichever comes first, the filler or a lost attempt: its caller has heard `unknown`. Else what
  // no leader takes would hold up all behind it.
  if (!x.what.done && (is_never_taken || told.reason == errc::proposal_too_large))
    x.what.payload = filler_;
  if (is_expired_)
    leave_session(); // This was the last answer that it waited for.
}

void session_queue::lose(slot& x) {
  x.attempt = 0;
  sent_below_ = 0;
  x.may_be_executed = true;
}

void session_queue::on_silence(const attempt& which) {
  auto* found = find(which);
  if (!found || found->attempt != which.id)
    return;
  lose(*found);
  found->obstacle = {errc::timeout, {}};
  if (is_expired_)
    leave_session();
}

void session_queue::on_node_lost(size_t via) {
  for (auto& x : slots_)
    if (x.attempt != 0 && x.via == via) {
      lose(x);
      x.obstacle = {errc::leadership_lost, "node lost"};
    }
  if (is_expired_)
    leave_session();
}

void session_queue::settle(slot& x, answer result) {
  x.attempt = 0;
  x.is_settled = true;
  tell(x.what, std::move(result));
  forget_settled_front();
  if (is_expired_)
    leave_session();
}

void session_queue::forget_settled_front() {
  while (!slots_.empty() && slots_.front().is_settled) {
    slots_.pop_front();
    ++first_;
  }
}

void session_queue::leave_session() {
  for (auto& x : slots_)
    if (x.attempt != 0)
      return; // Its answer may still be a good one.
  std::deque<slot> kept;
  for (auto& x : slots_) {
    x.is_deferred = false;
    if (x.may_be_executed)
      tell(x.what, {.kind = answer::kind::unknown,
                    .code = errc::reply_lost,
                    .reason = "its session has expired"});
    else if (!x.is_settled && x.what.done)
      kept.push_back(std::move(x)); // In no log: as good as new.
  }
  slots_ = std::move(kept);
  first_ = 1;
  sent_below_ = 0;
  session_ = 0;
  ++epoch_;
  is_expired_ = false;
}

void session_queue::expire(clock::time_point now, const error& obstacle) {
  expire_waiting(now);
  bool runs_behind = false; // Of what comes behind the slot anything may be in a log.
  for (size_t i = slots_.size(); i-- > 0;) {
    const bool runs = may_run(slots_[i]);
    if (slots_[i].what.done && slots_[i].what.deadline <= now)
      give_up(i, runs_behind, obstacle);
    runs_behind |= runs;
  }
  std::erase_if(slots_, [](const slot& x) { return x.is_dropped; });
  forget_settled_front();
}

void session_queue::abandon(const error& why) {
  expire_waiting(clock::time_point::max());
  for (auto& x : slots_) {
    if (x.attempt != 0 || x.is_settled)
      continue;
    x.is_settled = true;
    tell(x.what,
         x.may_be_executed
           ? answer{.kind = answer::kind::unknown, .code = errc::node_stopped, .reason = why.what}
           : rejected(why));
  }
  forget_settled_front();
}

void session_queue::give_up(size_t position, bool runs_behind, const error& obstacle) {
  auto& x = slots_[position];
  auto reason = x.obstacle.code == errc::none ? obstacle : x.obstacle;
  if (x.attempt != 0 || x.may_be_executed) {
    const bool is_stopping = obstacle.code == errc::stopping;
    tell(x.what, {.kind = answer::kind::unknown,
                  .code = is_stopping ? errc::node_stopped : errc::timeout,
                  .reason = is_stopping ? obstacle.what : std::string{}});
    return;
  }
  tell(x.what, rejected(std::move(reason)));
  if (x.is_deferred)
    return;
  if (runs_behind)
    x.what.payload = filler_;
  else
    x.is_dropped = true;
}

} // namespace caucus
