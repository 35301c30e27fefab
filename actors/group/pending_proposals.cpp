#include "actors/group/pending_proposals.hpp"

#include <algorithm>

namespace caucus {

template <class F>
void pending_proposals::for_each(F&& visit) {
  for (size_t i = 0; i < unplaced_.size(); ++i)
    visit(unplaced_[i]);
  for (size_t i = 0; i < placed_.size(); ++i)
    visit(placed_[i].what);
}

void pending_proposals::release_if_empty() noexcept {
  if (!is_empty())
    return;
  unplaced_.clear();
  placed_.clear();
}

request_id pending_proposals::add(proposal added) {
  next_deadline_ns_ = std::min(next_deadline_ns_, added.deadline_ns);
  unplaced_.push_back(std::move(added));
  return request_id{first_request_ + unplaced_.size() - 1};
}

void pending_proposals::place(request_id request, raft::entry_id where, index_t applied) {
  if (request.value() < first_request_ || request.value() - first_request_ >= unplaced_.size())
    return;
  auto& slot = unplaced_[request.value() - first_request_];
  if (slot.who.is_waiting()) {
    if (where.index <= applied) {
      tell(slot.who, failed_outcome(
                       errc::leadership_lost,
                       "the log passed the entry's place before the leader reported that place"));
    } else {
      placed_.push_back({where, std::move(slot)});
      // Forwarded commands may be placed out of order when leaders change.
      for (auto i = placed_.size() - 1; i > 0 && placed_[i - 1].where.index > where.index; --i)
        std::swap(placed_[i - 1], placed_[i]);
    }
  }
  forget_answered_front();
}

void pending_proposals::answer(request_id request, outcome result) {
  if (request.value() < first_request_ || request.value() - first_request_ >= unplaced_.size())
    return;
  tell(unplaced_[request.value() - first_request_].who, std::move(result));
  forget_answered_front();
}

std::optional<pending_proposals::proposal> pending_proposals::settle(raft::entry_id committed) {
  std::optional<proposal> found;
  // Terms never fall along the log, so an entry of an older term can't commit after this one.
  while (!placed_.empty()
         && (placed_.front().where.index <= committed.index
             || placed_.front().where.term < committed.term)) {
    auto front = placed_.pop_front();
    if (front.where == committed)
      found = std::move(front.what);
    else
      tell(front.what.who, failed_outcome(errc::overwritten));
  }
  return found;
}

void pending_proposals::abandon_after(index_t index) {
  for (; !placed_.empty() && placed_.back().where.index > index; placed_.pop_back())
    tell(placed_.back().what.who,
         failed_outcome(errc::left_group,
                        "this node was removed from the group meanwhile: ask another node"));
}

void pending_proposals::pass(index_t upto) {
  for (; !placed_.empty() && placed_.front().where.index <= upto; placed_.pop_front())
    tell(placed_[0].what.who, failed_outcome(errc::snapshot_passed));
}

void pending_proposals::expire(int64_t now_ns) {
  if (now_ns < next_deadline_ns_)
    return;
  next_deadline_ns_ = INT64_MAX;
  for_each([&](proposal& x) {
    if (!x.who.is_waiting())
      return;
    if (x.deadline_ns <= now_ns)
      tell(x.who, failed_outcome(errc::timeout));
    else
      next_deadline_ns_ = std::min(next_deadline_ns_, x.deadline_ns);
  });
  forget_answered_front();
}

void pending_proposals::cancel(const caf::strong_actor_ptr& asker, uint64_t session,
                               uint64_t sequence) {
  for_each([&](proposal& x) {
    if (x.who.is_waiting() && x.session == session && x.sequence == sequence
        && x.who.asker() == asker)
      tell(x.who, failed_outcome(errc::cancelled));
  });
  forget_answered_front();
}

void pending_proposals::answer_all(const outcome& told) {
  for_each([&](proposal& x) { tell(x.who, told); });
  first_request_ += unplaced_.size();
  unplaced_.clear();
  placed_.clear();
}

void pending_proposals::tell(caller& who, outcome result) {
  if (!who.is_waiting())
    return;
  counts_.count(result);
  who.answer(std::move(result));
}

void pending_proposals::forget_answered_front() {
  while (!unplaced_.empty() && !unplaced_.front().who.is_waiting()) {
    unplaced_.pop_front();
    ++first_request_;
  }
}

} // namespace caucus
