#include "actors/group/pending_queries.hpp"

#include <algorithm>

namespace caucus {

request_id pending_queries::add(query added) {
  next_deadline_ns_ = std::min(next_deadline_ns_, added.deadline_ns);
  asked_.emplace(++last_, std::move(added));
  return request_id{last_};
}

void pending_queries::set_ready(request_id request, index_t from) {
  auto found = asked_.extract(request.value());
  if (!found)
    return;
  for (auto& x : found.mapped().all)
    x.floor = from;
  waiting_.emplace(from, std::move(found.mapped()));
}

void pending_queries::refuse(request_id request, const outcome& result) {
  if (auto found = asked_.extract(request.value()))
    found.mapped().refuse(result);
}

std::vector<question> pending_queries::take_due(index_t handed_out) {
  std::vector<question> due;
  const auto end = waiting_.upper_bound(handed_out);
  for (auto it = waiting_.begin(); it != end; ++it)
    if (due.empty())
      due = std::move(it->second.all);
    else
      std::move(it->second.all.begin(), it->second.all.end(), std::back_inserter(due));
  waiting_.erase(waiting_.begin(), end);
  return due;
}

void pending_queries::refuse_after(index_t index) {
  for (auto it = waiting_.upper_bound(index); it != waiting_.end(); it = waiting_.erase(it))
    it->second.refuse(
      failed_outcome(errc::not_member, "this node was removed from the group: ask another node"));
}

void pending_queries::expire(int64_t now_ns) {
  if (now_ns < next_deadline_ns_)
    return;
  next_deadline_ns_ = INT64_MAX;
  auto drop_late = [&](auto& queries) {
    for (auto it = queries.begin(); it != queries.end();) {
      if (it->second.deadline_ns <= now_ns) {
        it->second.refuse(failed_outcome(errc::timeout));
        it = queries.erase(it);
      } else {
        next_deadline_ns_ = std::min(next_deadline_ns_, it->second.deadline_ns);
        ++it;
      }
    }
  };
  drop_late(asked_);
  drop_late(waiting_);
}

void pending_queries::answer_all(const outcome& told) {
  for (auto& [request, x] : asked_)
    x.refuse(told);
  for (auto& [index, x] : waiting_)
    x.refuse(told);
  asked_.clear();
  waiting_.clear();
}

} // namespace caucus
