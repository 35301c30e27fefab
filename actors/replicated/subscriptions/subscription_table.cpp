#include "actors/replicated/subscriptions/subscription_table.hpp"

#include "actors/interfaces/caller.hpp"

#include <unordered_map>

namespace caucus {

namespace {

constexpr size_t query_batch_bytes_max = size_t{1} << 20;
/// Stands for every report that the group can't be reached, whatever its words are.
constexpr uint64_t failure_hash = 0;

} // namespace

void subscription_table::add(subscription_added x, std::optional<time_point> deadline) {
  if (deadline)
    by_deadline_.emplace(*deadline, x.id);
  by_actor_.emplace(x.name_hash, x.id);
  const auto id = x.id;
  queue_if_due(entries_.emplace(id, entry{std::move(x), deadline}).first->second);
}

void subscription_table::remove(uint64_t id) {
  const auto removed = entries_.extract(id);
  if (!removed)
    return;
  by_actor_.erase({removed.mapped().what.name_hash, id});
  if (const auto deadline = removed.mapped().deadline)
    by_deadline_.erase({*deadline, id});
  if (const auto place = removed.mapped().place_in_queue)
    due_.erase(*place);
}

void subscription_table::set_ready(uint64_t id) {
  if (const auto found = entries_.find(id); found != entries_.end()) {
    found->second.is_ready = true;
    queue_if_due(found->second);
  }
}

void subscription_table::queue_if_due(entry& x) {
  if (x.is_outdated && x.is_ready && !x.place_in_queue)
    x.place_in_queue = due_.insert(due_.end(), x.what.id);
}

bool subscription_table::note_changes(const changed_actors& changed) {
  bool is_relevant = false;
  const auto outdate = [&](entry& x) {
    is_relevant = true;
    x.is_outdated = true;
    queue_if_due(x);
  };
  if (!changed) {
    for (auto& [id, x] : entries_)
      outdate(x);
    return is_relevant;
  }
  auto hashes = *changed;
  std::ranges::sort(hashes);
  hashes.erase(std::unique(hashes.begin(), hashes.end()), hashes.end());
  for (const auto hash : hashes)
    for (auto at = by_actor_.lower_bound({hash, 0}); at != by_actor_.end() && at->first == hash;
         ++at)
      outdate(entries_.at(at->second));
  return is_relevant;
}

subscription_table::batch subscription_table::take_due(size_t queries_max) {
  batch due;
  std::unordered_map<std::string_view, size_t> positions;
  for (size_t bytes = 0; !due_.empty(); due_.pop_front()) {
    auto& x = entries_.at(due_.front());
    const auto [found, is_new] = positions.emplace(x.what.query.view(), due.queries.size());
    if (is_new) {
      if (due.queries.size() == queries_max || bytes >= query_batch_bytes_max)
        break;
      bytes += x.what.query.size();
      due.queries.push_back(x.what.query);
      due.subscriptions.emplace_back();
    }
    due.subscriptions[found->second].push_back(x.what.id);
    due.has_first_result |= !x.has_had_value;
    x.is_outdated = false;
    x.place_in_queue.reset();
  }
  return due;
}

void subscription_table::deliver_to(entry& x, const outcome& result, uint64_t hash) {
  if (x.result_hash == hash)
    return;
  if (!x.is_ready) { // It gets the newest result once it is.
    x.is_outdated = true;
    return;
  }
  x.result_hash = hash;
  x.is_ready = false;
  x.what.who->on_result(result);
}

void subscription_table::deliver(const std::vector<uint64_t>& ids, const outcome& x) {
  const bool is_value = x.kind == outcome_kind::committed;
  const auto hash = std::hash<std::string_view>{}(is_value ? x.reply.view() : x.detail);
  for (const auto id : ids)
    if (const auto found = entries_.find(id); found != entries_.end()) {
      found->second.has_had_value |= is_value;
      deliver_to(found->second, x, hash);
    }
}

void subscription_table::repeat(const std::vector<uint64_t>& ids) {
  for (const auto id : ids)
    if (const auto found = entries_.find(id); found != entries_.end()) {
      found->second.is_outdated = true;
      queue_if_due(found->second);
    }
}

void subscription_table::report_failure(const error& why) {
  const outcome failure{
    .kind = outcome_kind::not_executed, .reason = errc::no_leader, .detail = why.what};
  for (auto& [id, x] : entries_) {
    deliver_to(x, failure, failure_hash);
    x.has_had_value = false; // Only a linearizable result takes the report back.
    x.is_outdated = true;
    queue_if_due(x);
  }
}

void subscription_table::report_idle() {
  for (auto& [id, x] : entries_)
    if (x.is_ready)
      x.what.who->on_idle();
}

void subscription_table::end_overdue(time_point now) {
  while (!by_deadline_.empty() && by_deadline_.begin()->first <= now) {
    const auto id = by_deadline_.begin()->second;
    entries_.at(id).what.who->on_end({errc::timeout, "the time limit has passed"});
    remove(id);
  }
}

void subscription_table::end_all(const error& why) {
  by_deadline_.clear();
  by_actor_.clear();
  due_.clear();
  for (auto& [id, x] : std::exchange(entries_, {})) {
    x.what.who->on_end(why);
    x.what.who->cancel();
  }
}

} // namespace caucus
