#include "actors/outcomes/shard_leader.hpp"

#include "actors/outcomes/crash_report.hpp"
#include "base/rng.hpp"
#include "persistence/records/compressed_command.hpp"

namespace caucus::outcomes {

void shard_leader::take(leader_work work) {
  if (work.round.number != round_.number)
    begin_round(work.round);
  now_ns_ = std::max(now_ns_, work.now_ns);
  for (auto& x : work.commands)
    if (is_own(x.body.payload, commands::report_crash)) // The call's repetition may be waiting.
      waiting_.push_front(std::move(x));
    else
      waiting_.push_back(std::move(x));
  if (round_.term == term_t{})
    stop();
}

void shard_leader::begin_round(const leader_round& next) {
  round_ = next;
  now_ns_ = 0;
  discard_uncommitted();
}

void shard_leader::stop() {
  discard_uncommitted();
  while (!waiting_.empty())
    refuse_next();
}

void shard_leader::discard_uncommitted() {
  drop_draft();
  uncommitted_.clear();
  ++watch_->history;
}

void shard_leader::drop_draft() {
  draft_.reset();
  ahead_.clear();
}

bool shard_leader::is_ready() const noexcept {
  return !waiting_.empty() && sessions_.applied() >= round_.begins_after
         && (draft_ || uncommitted_.empty());
}

void shard_leader::refuse_next() {
  outcomes_.push_back({waiting_.front().origin, round_.number});
  waiting_.pop_front();
}

bool shard_leader::would_execute(const raft::command& x) const {
  if (!x.session)
    return true;
  const auto ahead = ahead_.find(x.session);
  return x.sequence < x.lowest_unanswered + raft::session_table::window
         && x.sequence
              == (ahead != ahead_.end() ? ahead->second.next : sessions_.next_of(x, now_ns_));
}

std::vector<std::string_view> shard_leader::unheard_deferrals(const raft::command& x) const {
  std::vector<std::string_view> reasons;
  for (const auto& kept : sessions_.unheard_by(x))
    if (kept.code == errc::call_deferred)
      reasons.push_back(kept.reply.view());
  if (const auto ahead = ahead_.find(x.session); ahead != ahead_.end())
    for (const auto& [reason, sequence] : ahead->second.deferrals)
      if (sequence >= x.lowest_unanswered)
        reasons.push_back(reason);
  return reasons;
}

void shard_leader::run_next() {
  const auto& next = waiting_.front();
  const auto payload = persistence::original_payload(next.body);
  const bool is_needless = next.origin.request == request_id{}
                           && next.body.payload.view() == own_prefix && machine_.has_changed_over();
  if (!payload || is_needless)
    return refuse_next();
  if (!would_execute(next.body))
    return answer_next({}, outcome_entry{}.encode());

  if (!draft_) {
    draft_ = machine_.make_draft();
    last_id_ = machine_.predecessor();
    last_run_ = {};
  }
  // Like the index and the time of the command's entry, both grow, and are never higher than those.
  last_run_ = {std::max(last_run_.index, sessions_.applied()) + 1, round_.term,
               std::max({last_run_.wall_ns, sessions_.now_ns(), now_ns_ - 1}) + 1};
  const auto running = draft_;
  finish_next(running->run(last_run_, *payload, unheard_deferrals(next.body)));
}

void shard_leader::finish_next(const draft::outcome& made) {
  const auto session = waiting_.front().body.session;
  const auto part_bytes = entry_bytes_max_ - outcome_entry::head_bytes;
  std::vector<shared_bytes> first_parts;
  outcome_entry entry;
  for (size_t offset = 0;; offset += part_bytes) {
    // A term has one leader. A restored shard may go through its terms again, but at another time.
    const auto id = rng::mix(rng::mix(rng::mix(round_.term.value()) + ++entries_made_)
                             + static_cast<uint64_t>(last_run_.wall_ns))
                    | 1;
    entry = {std::exchange(last_id_, id), id, offset == 0, made.bytes.size() - offset <= part_bytes,
             made.bytes.substr(offset, part_bytes)};
    if (entry.is_last_part)
      break;
    uncommitted_.push_back({id});
    first_parts.push_back(entry.encode());
  }
  uncommitted_.push_back({entry.id, last_run_.index, session});
  if (session) {
    auto& ahead = ahead_[session];
    ahead.last_id = entry.id;
    ahead.next = waiting_.front().body.sequence + 1;
    const auto& command = waiting_.front().body;
    std::erase_if(ahead.deferrals,
                  [&](const auto& x) { return x.second < command.lowest_unanswered; });
    if (!made.deferral.empty())
      ahead.deferrals[std::string{made.deferral}] = command.sequence;
  }
  answer_next(std::move(first_parts), entry.encode());
}

void shard_leader::answer_next(std::vector<shared_bytes> first_parts, shared_bytes payload) {
  auto& [origin, body] = waiting_.front();
  body.kind = raft::entry_kind::command;
  body.payload = std::move(payload);
  outcomes_.push_back({origin, round_.number, std::move(first_parts), std::move(body)});
  waiting_.pop_front();
}

void shard_leader::on_committed(uint64_t id, bool has_counted) {
  const bool is_own_entry = !uncommitted_.empty() && uncommitted_.front().id == id;
  if (is_own_entry != has_counted) { // No entry that is under way will count.
    discard_uncommitted();
  }
  if (!is_own_entry || !has_counted)
    return;
  const auto entry = uncommitted_.front();
  uncommitted_.pop_front();
  if (draft_)
    draft_->forget_up_to(entry.command);
  if (const auto ahead = ahead_.find(entry.session);
      ahead != ahead_.end() && ahead->second.last_id == id)
    ahead_.erase(ahead);
}

} // namespace caucus::outcomes
